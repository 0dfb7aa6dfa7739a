// Pattern IDs under `old_shape_rules` have 16 digits, followed by a word number for a family.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string_view>

namespace oklog {

struct old_pattern_id {
  std::uint64_t hash = 0;
  std::uint32_t word = 0;  // Starts at 1. It is 0 for an unmerged pattern.
  friend auto operator<=>(const old_pattern_id&, const old_pattern_id&) = default;
};

std::optional<old_pattern_id> parse_old_pattern_id(std::string_view text);
// Returns the pattern's own ID for word 0, and nullopt if the pattern has no such word.
std::optional<old_pattern_id> old_id_at(std::string_view old_shape, std::uint32_t word);

}  // namespace oklog
