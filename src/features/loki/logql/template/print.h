// Values as Go's package fmt prints them.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "features/loki/logql/template/value.h"

namespace oklog::logql::templates {

// What an action prints for nothing.
inline constexpr std::string_view no_value_text = "<no value>";

// One directive of a format, such as %-8.3f.
struct print_style {
  char32_t verb = 'v';
  bool plus = false;
  bool minus = false;
  bool sharp = false;
  bool space = false;
  bool zero = false;
  std::size_t width = 0;
  std::optional<std::size_t> precision = {};
};

// Stops early once `out` exceeds string_bytes_max.
void print_value(std::string& out, const value& v, const print_style& style = {});
// Go's Sprint, which puts a space only between two values that are not strings, or its Sprintln.
result<std::string> print_plain(std::span<const value> values, bool as_line);
// Go's Sprintf. Mistakes in the format appear in the result, such as %!d(string=x).
result<std::string> print_formatted(std::string_view format, std::span<const value> arguments);

}  // namespace oklog::logql::templates
