// Formats the output of `oklog retention` without I/O. All text from a node is escaped for the
// terminal.
#pragma once

#include <string>

#include "features/keep/keep_api.h"

namespace oklog::cmd {

// Returns a table with one row per topic, followed by notes on pending changes and missing data.
std::string keep_list_screen(const api::keep_list& list);

// Describes the effects of a saved or previewed change. Errors and warnings are not included.
std::string keep_plan_screen(const api::keep_plan& plan);
// Explains why the change cannot be saved, or returns an empty string if it can.
std::string keep_obstacles(const api::keep_plan& plan, bool anyway);

// Returns a note that the bucket retention is unchanged, or was raised to match the disk retention.
std::string kept_bucket_text(duration before, duration after);
// Returns the error for a new rule that omits -bucket and could therefore delete objects.
api::notice bucket_unsaid_refusal(const api::keep_plan& plan);

}  // namespace oklog::cmd
