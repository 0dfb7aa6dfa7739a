// Turns the entries of loss logs into the warnings and notes of a status.
#pragma once

#include <vector>

#include "oklog/api/status_api.h"
#include "oklog/loss/entry.h"

namespace oklog::api {

// Adds a warning for each problem and a note for each other subject, but only for the first few
// subjects of each kind. If `names_nodes` is set, a notice begins with the only node that has it.
void add_loss_notices(const std::vector<loss::entry>& entries, std::vector<notice>& attention,
                      std::vector<notice>& notes, bool names_nodes = false);

// Removes the notices that add_loss_notices() made from `s.losses`.
// Those of kinds that only a newer version knows are kept.
void remove_loss_notices(node_status& s);
// Removes the loss log and its notices for a health check. The warnings that are older than the
// loss log stay, because scripts rely on the exit code that they cause.
void remove_losses(node_status& s);

// Returns the entry as JSON, with its effect, its sentence and its remedy.
ordered_json loss_json(const loss::entry& e);

}  // namespace oklog::api
