// What is said about rules that are not in force yet, in the status and in plans. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "oklog/api/keep_api.h"

namespace oklog::node {

// An hour that goes to the bucket stays on disk until its day has a list (rule B4).
inline constexpr duration disk_wait_for_bucket = std::chrono::hours(31);

// The rule that keeps the times in force, and so stops what is pending. None: remove the rule.
std::optional<keep_time> undoing_rule(const keep_time& in_force, const keep_time& others);
// "oklog keep debug -disk 7d", or with -remove.
std::string keep_command(const std::string& topic, const std::optional<keep_time>& rule);

// Rounded up coarsely, so that all stores say the same: "55m", "23h".
std::string rough_time(duration d);

// One for each pending time, with the command that stops it.
std::vector<api::notice> pending_notices(const api::rule_state& rule, const keep_time& others);
// REQUIRES: `nodes` is not empty.
api::notice upgrade_notice(const std::vector<std::string>& nodes);

}  // namespace oklog::node
