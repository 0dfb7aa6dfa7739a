// A segment of either kind that is read block by block, without its index: one in quarantine, or
// any other that may be damaged anywhere (rule E10). Blocking.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "oklog/env/fs.h"
#include "oklog/record/batch.h"
#include "oklog/record/erased_records.h"

namespace oklog {

// Bytes that cannot be read, and the ids that may lie there.
struct unreadable_part {
  ulid min = ulid_min;
  ulid max = ulid_max;
};

// Calls `take` with each block that can be read, labelled as far as the file still tells. A damaged
// index is not among the unreadable parts: it holds no records. Errors: not_found, io.
result<std::vector<unreadable_part>> read_loose_file(env::filesystem& fs, const std::string& dir,
                                                     const std::string& name,
                                                     const std::function<void(const batch&)>& take);

// Copies it to the new file `to` without the listed records, and without its index, which tells of
// them. Unreadable bytes are kept as they are. Success: synced, but its name is not.
result<> copy_loose_file(env::filesystem& fs, const std::string& from, const std::string& to,
                         const erased_records& listed);

}  // namespace oklog
