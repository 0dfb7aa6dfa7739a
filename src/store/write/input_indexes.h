// Reads the filters and summaries of a merge's inputs, so that a block which is copied need not be
// indexed again (rule K60). It does blocking I/O and is not thread-safe.
#pragma once

#include <map>
#include <memory>

#include "oklog/segment/stored_filters.h"
#include "store/write/block_task.h"

namespace oklog {

class input_indexes {
 public:
  // A file whose indexes would raise the memory in use above `bytes_max` is indexed again.
  explicit input_indexes(std::uint64_t bytes_max = std::uint64_t{64} * 1024 * 1024)
      : bytes_left_(bytes_max) {}

  // Omits whatever is unreadable or outdated. Call it at most once for each block.
  block_indexes take(const store_segment& file, std::size_t block);
  // Call this once for each block of the file. Its indexes are freed after the last call.
  void pass_block(const store_segment& file);

 private:
  struct file_indexes {
    std::size_t passed_blocks = 0;
    bool is_loaded = false;
    std::uint64_t bytes = 0;
    std::unique_ptr<stored_filters> filters;
    loaded_summaries summaries;
  };

  void load(const store_segment& file, file_indexes& indexes);

  std::map<const store_segment*, file_indexes> files_;
  std::uint64_t bytes_left_;
};

}  // namespace oklog
