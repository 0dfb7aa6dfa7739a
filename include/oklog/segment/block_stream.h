// Reads the blocks of segments from front to back, without their indexes: from a pipe, from several
// files in a row, or from a damaged file. Blocking.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "oklog/base/read_ahead.h"
#include "oklog/segment/block.h"

namespace oklog {

struct streamed_block {
  std::string_view bytes;  // valid until the next call
  bool columnar = false;
  bool packed_ids = false;
  batch records;
};

class block_stream {
 public:
  explicit block_stream(read_ahead::source from);

  // The next block, with all its checksums verified; nothing at the end. An error names a part that
  // cannot be read, and the next call continues after it. An error of the source is the last one.
  result<std::optional<streamed_block>> next();

 private:
  // These return errors of the source, and set trouble_ for damage.
  result<std::optional<streamed_block>> read_frame();
  result<std::optional<streamed_block>> read_block();
  result<> read_head_of_file();
  result<> skip_index(std::string_view probe);
  result<> skip_damage(const std::string& why);
  result<bool> can_resume();
  result<block_header> peek_header();
  void end_file();

  read_ahead in_;
  std::uint64_t file_begin_ = 0;  // in the input
  bool footer_due_ = false;       // within a store segment
  bool ended_ = false;
  std::optional<error> trouble_;
};

}  // namespace oklog
