// A partition as one store segment, which is what a bucket gets. Blocking.
//
// One sound segment is that file already, and segments that do not overlap are joined while they
// are read: neither needs room on the disk. Only a partition with overlaps, damage or erased
// records is merged, into a temporary file.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "oklog/record/erased_records.h"
#include "oklog/store/compact.h"

namespace oklog {

struct partition_file {
  // Keeps what it is made of alive. Null if all records are erased.
  std::shared_ptr<env::file> file;
  std::uint64_t bytes = 0;
  set_digest digest;
  set_digest labels;
  std::uint64_t lost_records = 0;  // in blocks that cannot be read
  set_digest with_lost;            // the digest that it would have with them
};

struct partition_segments {
  std::vector<segment_ptr> sound;
  std::vector<segment_ptr> damaged;
  erased_ptr erased = {};  // these are left out (rule E6); may be null
};

// `dir` is the store's, and `unique` names the temporary file. REQUIRES: at least one segment.
// Errors: io, no_space; corruption, if a segment is not as sound as was thought: it is doubted.
result<partition_file> make_partition_file(env::filesystem& fs, const std::string& dir, ulid unique,
                                           const partition_segments& of);

}  // namespace oklog
