// Finds the places in YAML text that yaml-cpp accepts, but reads differently than a person would.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace oklog {

struct yaml_finding {
  std::size_t at = 0;  // The offset in the file.
  std::string why;
};

inline constexpr std::string_view yaml_open_quote =
    "the quote that begins on this line is not closed, so the value includes the lines after it. "
    "Add the closing quote";

// Checks the scalar that begins at `at`, which is the offset of its anchor or tag if it has one.
// `value` is the text that yaml-cpp has read, and `in_flow` is true inside brackets or braces.
// `key` is the key that the scalar or its list belongs to, if any.
std::optional<yaml_finding> check_yaml_scalar(std::string_view file, std::size_t at,
                                              std::string_view key, std::string_view value,
                                              bool in_flow);
std::optional<yaml_finding> check_yaml_tag(std::size_t at, std::string_view tag);
std::optional<yaml_finding> check_yaml_characters(std::string_view file);

// Explains a syntax error at the offset `at`. yaml-cpp's own message (`why`) names no remedy, and
// its position is often on the line after the mistake.
yaml_finding explain_yaml_error(std::string_view file, std::size_t at, const std::string& why);

}  // namespace oklog
