// States which digits of a line the parsers for levels, fields and patterns interpret. Summaries
// (variable_guards.h) and pattern counts (template_groups.h) both parse only one of the lines that
// differ in other digits. A parser that starts to depend on a digit needs a rule here (K63, K64).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace oklog {

// A number of this size may be a request's status, which is an error if it begins with 5.
inline constexpr std::size_t status_digits = 3;
inline constexpr char failed_status_digit = '5';
inline constexpr char minute_digit_max = '5';
// A number of this size may not fit in 32 bits.
inline constexpr std::size_t overflowing_digits = 10;
inline constexpr std::size_t any_value_size = SIZE_MAX;

// A variable is a number or an ID. This describes the text around one.
struct variable_context {
  // Neither text is empty. A line feed stands for the start or the end of the line, and `before`
  // must reach back at least to the previous variable.
  std::string_view before;
  std::string_view after;
  bool is_in_json = false;    // A brace precedes the variable.
  bool precedes_tab = false;  // A tab may follow it anywhere in the line.
};

struct digit_rules {
  std::size_t exact_bytes_max = 0;  // A value of at most this size may be interpreted.
  // The value follows a level's offset, as in "ERROR+2: 7", or is one. A parser may read the start
  // of an ID as a number there, and a long number may overflow.
  bool is_near_offset = false;
  bool first_byte_matters = false;  // It matters whether an ID begins with a digit.
  bool may_be_minute = false;       // It matters whether the first digit exceeds 5.
  bool may_be_json_number = false;  // A leading zero would make the JSON invalid.
  bool may_be_facility = false;     // Digits after letters may be interpreted, as in "local7.err".
};

digit_rules find_digit_rules(const variable_context& context);

// Returns true if digits in the line can stand for other bytes, as they do in numeric escapes and
// in the separator of a LEEF event. No rule holds for such a line.
bool has_numeric_codes(std::string_view line);

}  // namespace oklog
