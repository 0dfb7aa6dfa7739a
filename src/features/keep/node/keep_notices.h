// What the status and plans say about rules that are not in force yet, and about times that the
// limit on size cuts short. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "features/keep/keep_api.h"
#include "oklog/store/size_ledger.h"

namespace oklog::node {

// An hour that goes to the bucket stays on disk until its day has a list (rule B4).
inline constexpr duration disk_wait_for_bucket = std::chrono::hours(31);

// The rule that keeps the times in force, and so stops what is pending. None: remove the rule.
std::optional<keep_time> undoing_rule(const keep_time& in_force, const keep_time& others);

// Rounded up coarsely, so that all stores say the same: "55m", "23h".
std::string rough_time(duration d);

// One for each pending time, with the command that stops it.
std::vector<api::notice> pending_notices(const api::rule_state& rule, const keep_time& others);
// The warning that takes their place if the change deletes objects.
// REQUIRES: the rule has a pending time.
api::notice deletion_notice(const api::rule_state& rule, const keep_time& after,
                            const keep_time& others);
// A warning if the cut is alarming, else a note. `trash`: how long deleted hours can be brought
// back.
api::notice size_notice(const cut_time& cut, wall_time now, duration trash);
// REQUIRES: `nodes` is not empty.
api::notice upgrade_notice(const std::vector<std::string>& nodes);

}  // namespace oklog::node
