// What `oklog keep` prints. All text from a node is made safe for a terminal. Pure.
#pragma once

#include <string>

#include "features/keep/keep_api.h"

namespace oklog::cmd {

// A row for each topic, then what is pending or missing.
std::string keep_list_screen(const api::keep_list& list);

// What a change does, or would do if it is not saved. Without its refusal and objections.
std::string keep_plan_screen(const api::keep_plan& plan);
// Why it cannot be saved as it is; empty if it can.
std::string keep_obstacles(const api::keep_plan& plan, bool anyway);

// Says that a rule's time in the bucket stays, or rises to its time on disk.
std::string kept_bucket_text(duration before, duration after);
// For a first rule without -bucket that would delete objects, or might.
api::notice bucket_unsaid_refusal(const api::keep_plan& plan);

}  // namespace oklog::cmd
