// The frames of a block, for a reader that fetches only what it needs.
#pragma once

#include <cstddef>
#include <span>

#include "oklog/base/result.h"

namespace oklog::columns {

class byte_source {
 public:
  virtual ~byte_source() = default;

  // Of all that follows the block's header frame.
  virtual std::size_t size() const = 0;
  // Fills `out`. The range lies within size(). An error is passed on to the reader's caller.
  virtual result<> read(std::size_t offset, std::span<char> out) = 0;
};

}  // namespace oklog::columns
