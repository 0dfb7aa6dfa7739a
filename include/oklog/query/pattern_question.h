// What is asked about patterns, beside the query itself.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "oklog/base/result.h"

namespace oklog {

inline constexpr std::uint32_t pattern_buckets_usually = 30;
inline constexpr std::uint32_t pattern_buckets_max = 240;
inline constexpr std::size_t patterns_shown_usually = 100;

enum class pattern_order { rare, frequent, growth, weight };
// Error: invalid.
result<pattern_order> parse_pattern_order(std::string_view text);

struct pattern_question {
  pattern_order order = pattern_order::rare;
  // Only patterns that did not occur before the query's `from`.
  bool only_new = false;
  // If not empty, `from` has yet to be found: it is the first line that meets this condition.
  std::string since_condition;
};

}  // namespace oklog
