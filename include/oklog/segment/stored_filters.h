// Reads the filters of a store segment back into one bitmap for each block, so that its blocks can
// be copied to another file without being decoded. Blocking.
#pragma once

#include <memory>
#include <vector>

#include "oklog/segment/store_segment.h"

namespace oklog {

class stored_filters {
 public:
  // `segment` outlives it.
  explicit stored_filters(const store_segment& segment);
  ~stored_filters();

  // Reads about a MiB more. True: all are there. Errors: io, corruption.
  result<bool> read_some();
  // Empty if the block has no filter that this build can read. REQUIRES: all are there.
  block_filter take(std::size_t block);

 private:
  struct state;
  std::unique_ptr<state> state_;
};

}  // namespace oklog
