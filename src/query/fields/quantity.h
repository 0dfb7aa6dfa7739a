// Parses values that can be compared with < and >, such as 502, 3KiB, 250ms and warn.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace oklog {

enum class quantity_kind : std::uint8_t { number, size, duration, level };

struct quantity {
  quantity_kind kind;
  double amount;  // In bytes for a size, in seconds for a duration, or a `line_level`.
  // The exact text of a number without a unit, because a double may round it. Not owned.
  std::string_view digits = {};

  // Different kinds are unordered, except that a plain number is compared with a size as bytes.
  friend std::partial_ordering operator<=>(const quantity& a, const quantity& b);
  friend bool operator==(const quantity& a, const quantity& b) { return (a <=> b) == 0; }
};

// Accepts the formats that are listed in docs/dev/format.md. Returns nullopt for other text,
// such as 1,234 or 12% or a date.
std::optional<quantity> quantity_of(std::string_view text);

// Parses a list of numbers, sizes or durations, such as "0.004, 9.000 : -" or "[1 2]", skipping any
// "-". Returns an empty vector unless the whole text is such a list.
std::vector<quantity> listed_quantities(std::string_view text);

}  // namespace oklog
