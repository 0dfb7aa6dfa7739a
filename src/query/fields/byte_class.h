// A constant set of bytes. Its search is much faster than find_first_of(), which calls memchr() for
// every byte of the text.
#pragma once

#include <array>
#include <string_view>

namespace oklog {

class byte_class {
 public:
  constexpr explicit byte_class(std::string_view bytes) {
    for (const char c : bytes) members_[static_cast<unsigned char>(c)] = true;
  }

  constexpr bool has(char c) const { return members_[static_cast<unsigned char>(c)]; }
  // Returns the offset of the first member at or after `from`, or npos.
  constexpr std::size_t find(std::string_view text, std::size_t from = 0) const {
    for (; from < text.size(); ++from) {
      if (has(text[from])) return from;
    }
    return text.npos;
  }

 private:
  std::array<bool, 256> members_{};
};

}  // namespace oklog
