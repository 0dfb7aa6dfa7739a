// Asks the filters of a segment which entries of a long list each block may have.
//
// Among thousands of short entries nearly every block seems to have some, and is searched. Hashes
// are long enough to exclude a block. If it has random ids, a few hashes always seem to be among
// them: only those are then looked for, in its id columns, and its text is not assembled.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "oklog/query/entry_list.h"
#include "oklog/segment/block_set.h"
#include "oklog/segment/store_segment.h"

namespace oklog {

struct sieved_blocks {
  // block_ref::id_parts for each block; empty if no block has any.
  std::vector<std::shared_ptr<const std::vector<std::string>>> id_parts;
  std::uint64_t bytes_read = 0;
};

// Removes the candidates that cannot have an entry. It does nothing if that would take longer than
// searching them, or if the list is short (needed.h). Errors: corruption, io.
result<sieved_blocks> keep_blocks_with_entries(const entry_list& list, const store_segment& segment,
                                               block_set& candidates);

}  // namespace oklog
