// Store segments of one partition that do not overlap, read as the one file that holds them all.
// Blocks and filters are copied without being decoded, and the bytes are made while they are read:
// so it takes no room on a disk, and little time and memory. Tables of shapes are left out.
// The file is by service if any part is, and has their summaries.
// Blocking; one thread at a time.
#pragma once

#include <memory>
#include <vector>

#include "oklog/segment/store_segment.h"

namespace oklog {

using segment_parts = std::vector<std::shared_ptr<const store_segment>>;

struct joined_segment {
  // Read it from front to back: each step back begins again at the start.
  std::unique_ptr<env::file> file;
  std::uint64_t bytes = 0;
  set_digest digest;
  // More than the sum of the parts', if one knows the labels of a stream and another does not.
  set_digest labels;
};

// Whether, within each topic, no block meets a block of another part. In a part by service
// the blocks of a topic count as one.
bool can_join(const segment_parts& parts);
// Damage in a block is copied: see check_file_hash(). REQUIRES: can_join(), at least one part.
// Errors, also of reading the file: io, corruption.
result<joined_segment> join_segments(segment_parts parts);

// Reads the whole file without decoding it. Errors: io; corruption, if it is not as it was written.
result<> check_file_hash(const store_segment& segment);

}  // namespace oklog
