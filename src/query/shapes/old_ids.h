// The ids of patterns by old_shape_rules: 16 digits, and for a family the number of one word.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string_view>

namespace oklog {

struct old_pattern_id {
  std::uint64_t hash = 0;
  std::uint32_t word = 0;  // counted from 1; 0 for one shape
  friend auto operator<=>(const old_pattern_id&, const old_pattern_id&) = default;
};

std::optional<old_pattern_id> parse_old_pattern_id(std::string_view text);
// The shape's own id for word 0. Nothing if it has no such word.
std::optional<old_pattern_id> old_id_at(std::string_view old_shape, std::uint32_t word);

}  // namespace oklog
