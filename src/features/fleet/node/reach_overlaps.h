// Extends the preview of a change with the files that several inputs would match, and the input
// that would read each file. Uses the agents' reports and the inputs' globs, and does no I/O.
#pragma once

#include <atomic>
#include <vector>

#include "features/fleet/fleet_api.h"

namespace oklog::node {

// `reach` must be the result of fleet::reach_of() for the same change, documents and agents.
void add_overlaps(fleet::fleet_preview& reach, const fleet::proposal& change,
                  const document::document_set& in_force,
                  const std::vector<api::seen_agent>& agents, const std::atomic<bool>& cancelled);

}  // namespace oklog::node
