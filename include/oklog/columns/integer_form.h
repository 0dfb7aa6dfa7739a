// How the integers of a column of type number or time are written in the text.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace oklog::columns {

// An integer counts units of the last digit: `3.25ms` is 325. A time counts them since 1970, as if
// its zone were UTC.
struct integer_form {
  std::string_view prefix;  // before every number
  std::string_view suffix;  // after every number or time
  std::uint8_t decimals = 0;
  std::uint8_t digits = 1;  // of a number at least, decimals included; zeros fill up in front
  bool is_time = false;
  bool slashes = false;  // 22/Dec/2026:14:33:20 instead of 2026-12-22T14:33:20
  char separator = 'T';  // between date and time
  char point = '.';      // before the decimals of a time
  std::int64_t lowest = 0;
  std::int64_t highest = 0;

  // Whether every value is just a number as JSON writes it: integer / 10^decimals.
  bool is_plain_number() const {
    return !is_time && prefix.empty() && suffix.empty() && digits == decimals + 1;
  }
  // Bounds for the size of a value.
  std::size_t shortest() const;
  std::size_t longest() const;
};

// Different integers give different texts. REQUIRES: form.lowest <= value <= form.highest.
class integer_formatter {
 public:
  integer_formatter() = default;
  explicit integer_formatter(const integer_form& form) : form_(form) {}

  // Valid until the next call.
  std::string_view format(std::int64_t value);
  // Returns the end of the text. REQUIRES: room for form.longest() + overrun bytes.
  char* write(char* out, std::int64_t value);
  static constexpr std::size_t overrun = 32;

 private:
  char* write_number(char* out, std::int64_t value) const;
  char* write_time(char* out, std::int64_t value);
  void set_second(std::int64_t second);
  void set_day(std::int64_t day);

  integer_form form_;
  std::int64_t day_ = -1;
  std::int64_t second_begin_ = 0;  // the integers that `clock_` is right for
  std::int64_t second_end_ = 0;
  std::array<char, 24> clock_{};  // date and time, without decimals
  std::string text_;
};

}  // namespace oklog::columns
