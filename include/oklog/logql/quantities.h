// Numbers, durations and sizes as LogQL reads them. Nothing is returned for an invalid text.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace oklog::logql {

std::optional<double> read_number(std::string_view text);
// In nanoseconds. A label's value has units up to hours, such as 1h30m or 1.5ms.
std::optional<std::int64_t> read_duration(std::string_view text);
// The same with days, weeks and years, which queries and parameters may use.
std::optional<std::int64_t> read_long_duration(std::string_view text);
std::optional<double> read_bytes(std::string_view text);

// The shortest text that reads back, without an exponent; or NaN, +Inf, -Inf.
std::string number_text(double value);

}  // namespace oklog::logql
