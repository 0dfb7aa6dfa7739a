// Numbers, durations and sizes as LogQL reads them. Nothing is returned for an invalid text.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace oklog::logql {

// As Go reads floats: also 1_000, 0x1p3, Inf and NaN.
std::optional<double> read_number(std::string_view text);
// In nanoseconds. A label's value has units up to hours, such as 1h30m or 1.5ms.
std::optional<std::int64_t> read_duration(std::string_view text);
// The form of ranges and parameters, such as 1w2d or 1500ms: whole numbers without a sign, and
// the units y w d h m s ms in this order.
std::optional<std::int64_t> read_long_duration(std::string_view text);
// 512, "1.5 kB", 2,048KiB, in upper or lower case. Rounded down to whole bytes.
std::optional<double> read_bytes(std::string_view text);

// The shortest text that reads back, without an exponent; or NaN, +Inf, -Inf.
std::string number_text(double value);

}  // namespace oklog::logql
