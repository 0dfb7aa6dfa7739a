// A columnar block in a file, of which only the streams that are needed are read.
#pragma once

#include <cstdint>
#include <span>
#include <utility>

#include "oklog/columns/reader.h"
#include "oklog/segment/block_ref.h"

namespace oklog {

// For one thread at a time; keeps its buffers.
class columnar_block final : private columns::byte_source {
 public:
  // Turns to another block, and reads nothing yet. `ref` must stay valid while it is read.
  void use(const block_ref& ref) {
    ref_ = &ref;
    opened_ = false;
  }
  bool uses(const block_ref& ref) const { return ref_ == &ref; }
  const block_ref& ref() const { return *ref_; }

  // Reads the directory on the first call. Errors: io, corruption, invalid (a newer format).
  result<columns::reader*> open();
  // The same, but null if its fields were read by other rules than ours: only its text counts then.
  result<columns::reader*> open_fields();

  // Since the last call.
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
