// Presents a partition as one store segment for upload to a bucket. This code does blocking I/O.
//
// A single intact segment is used as it is, and segments that do not overlap are joined while they
// are read, so neither case needs disk space. Only a partition with overlaps, damage or erased
// records is merged into a temporary file.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "oklog/record/erased_records.h"
#include "oklog/store/compact.h"

namespace oklog {

struct partition_file {
  // Keeps the underlying segments alive. Null if all records are erased.
  std::shared_ptr<env::file> file;
  std::uint64_t bytes = 0;
  set_digest digest;
  set_digest labels;
  std::uint64_t lost_records = 0;  // The number of records in unreadable blocks.
  set_digest with_lost;            // The digest that the file would have with the lost records.
};

struct partition_segments {
  std::vector<segment_ptr> sound;
  std::vector<segment_ptr> damaged;
  erased_ptr erased = {};  // The records to omit (rule E6). May be null.
  bool templates = false;  // Whether a merge may write template blocks (rule K33).
};

// `dir` is the store's directory, and `unique` names the temporary file. Fails with `io` or
// `no_space`, or with `corruption` if a segment in `sound` turns out to be damaged, which also
// marks that segment as suspect. REQUIRES: there is at least one segment.
result<partition_file> make_partition_file(env::filesystem& fs, const std::string& dir, ulid unique,
                                           const partition_segments& of);

}  // namespace oklog
