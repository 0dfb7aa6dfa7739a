// Converts lines into templates of the same size, in which a mark replaces each byte of a variable.
// Unlike the templates of a stored block, these keep the layout of their lines, and they do not
// limit the number of variables.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace oklog {

// An ID is a UUID, or a whole word of at least eight lower-case hexadecimal digits that may follow
// "0x". It has a digit and a letter other than `e`, so it is neither a plain word nor a number.
inline constexpr char hex_id_mark = '1';
inline constexpr char uuid_mark = '2';
inline constexpr char digit_mark = '0';  // This replaces all other digits.

class variable_marker {
 public:
  // The result is valid until the next call.
  std::string_view mark(std::string_view text);

 private:
  std::uint64_t hex_window(std::size_t offset) const;
  bool is_uuid_at(std::string_view text, std::size_t begin) const;
  void mark_ids(std::string_view text);

  std::string marked_;
  std::vector<std::uint16_t> hex_;  // Has one bit for each byte, which is set for a hex digit.
};

}  // namespace oklog
