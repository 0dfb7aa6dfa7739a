// A buffer in front of an input that can be read only once, for parsers that look before they take.
#pragma once

#include <cstdint>
#include <cstring>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "oklog/base/assert.h"
#include "oklog/base/result.h"

namespace oklog {

class read_ahead {
 public:
  // Reads at least one byte, and at most `size`; 0 at the end.
  using source = std::function<result<std::size_t>(char* out, std::size_t size)>;

  read_ahead(source from, std::size_t read_bytes)
      : from_(std::move(from)), read_bytes_(read_bytes) {}

  // All bytes that were read and not consumed: at least `size`, unless the input ends. Valid until
  // the next peek(). Memory grows with what arrives, not with `size`. Errors: those of the source.
  result<std::string_view> peek(std::size_t size) {
    while (end_ - begin_ < size && !ended_) {
      TRY(read_more());
    }
    return std::string_view(buffer_).substr(begin_, end_ - begin_);
  }

  // REQUIRES: peek() has returned that many.
  void consume(std::size_t size) {
    ASSERT(size <= end_ - begin_, "only bytes that were read are consumed");
    begin_ += size;
    consumed_ += size;
  }

  // The position in the input.
  std::uint64_t consumed() const { return consumed_; }

 private:
  result<> read_more() {
    if (begin_ > 0) {
      std::memmove(buffer_.data(), buffer_.data() + begin_, end_ - begin_);
      end_ -= std::exchange(begin_, 0);
    }
    if (buffer_.size() < end_ + read_bytes_) buffer_.resize(end_ + read_bytes_);
    TRY_LET(const std::size_t n, from_(buffer_.data() + end_, read_bytes_));
    end_ += n;
    ended_ = n == 0;
    return {};
  }

  source from_;
  std::size_t read_bytes_;
  std::string buffer_;
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
  std::uint64_t consumed_ = 0;
  bool ended_ = false;
};

}  // namespace oklog
