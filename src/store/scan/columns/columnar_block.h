// Reads a columnar block from a file, loading only the streams that are needed.
#pragma once

#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "oklog/columns/reader.h"
#include "oklog/query/level.h"
#include "oklog/segment/block_ref.h"

namespace oklog {

// This class reuses its buffers and is not thread-safe.
class columnar_block final : private columns::byte_source {
 public:
  // Switches to another block without reading it. `ref` must stay valid while the block is in use.
  void use(const block_ref& ref) {
    ref_ = &ref;
    opened_ = false;
  }
  bool uses(const block_ref& ref) const { return ref_ == &ref; }
  const block_ref& ref() const { return *ref_; }

  // Reads the directory once. Fails with `io`, `corruption` or `invalid` (for a newer format).
  result<columns::reader*> open();
  // Like open(), but returns null if the columns are valid for no field (see is_valid_for()).
  result<columns::reader*> open_fields();
  // Reads the levels in a template block's header. Leaves `out` empty if the header has none, or if
  // a line without a level may still have a field of that name.
  result<> read_header_levels(std::vector<line_level>& out);

  std::uint64_t take_bytes_read() { return std::exchange(bytes_read_, 0); }

 private:
  std::size_t size() const override { return ref_->text_frame_bytes; }
  result<> read(std::size_t offset, std::span<char> out) override;

  const block_ref* ref_ = nullptr;
  bool opened_ = false;
  columns::reader reader_;
  std::uint64_t bytes_read_ = 0;
};

}  // namespace oklog
