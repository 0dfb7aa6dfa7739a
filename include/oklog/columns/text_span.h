// A place in the text of a block.
#pragma once

#include <cstdint>

namespace oklog::columns {

struct text_span {
  std::uint32_t begin = 0;
  std::uint32_t size = 0;
  friend bool operator==(const text_span&, const text_span&) = default;
};

// An id is a value of at least this many characters in a column of type hex or uuid.
inline constexpr std::uint32_t id_bytes_min = 16;

}  // namespace oklog::columns
