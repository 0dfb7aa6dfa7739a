// An example as one short line: its message, what went wrong, and some fields. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace oklog::changes {

inline constexpr std::size_t line_summary_bytes_max = 300;

// Safe to print.
std::string summarize_line(std::string_view line);

}  // namespace oklog::changes
