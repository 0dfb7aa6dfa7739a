// Simplifies a failing history for `simulate cluster --reduce`.
#pragma once

#include <functional>
#include <string_view>

#include "testing/history/plan.h"

namespace oklog::history {

// Returns true if both messages appear to come from the same check.
bool is_same_failure(std::string_view first, std::string_view second);

// Removes each feature, shrunk limit, kind of fault and single event without which the history
// still fails. The failure need not be the same one.
plan_options reduce(plan_options options, const std::function<bool(const plan&)>& fails);

}  // namespace oklog::history
