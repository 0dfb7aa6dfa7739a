// The parameters that /store/changes has beside those of a query. Pure.
#pragma once

#include <string_view>

#include "features/changes/request.h"

namespace oklog::changes {

inline constexpr duration range_usually = std::chrono::minutes(30);

// "before", "1d" or "7d". Error: invalid.
result<baseline> parse_baseline(std::string_view text);
std::string_view baseline_text(baseline against);

// The value of from= for a question that has none. Error: invalid.
result<std::string> default_start(std::string_view to, wall_time now);
// Error: invalid, also for a range that cannot be compared in this way.
result<request> make_request(query lines, std::string_view against);

}  // namespace oklog::changes
