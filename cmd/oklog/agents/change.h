// Actions on inputs and agents, as changes of documents, so that they also reach agents that are
// offline. Pure. The page does the same; tests/features/fleet/actions.json tests both.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "features/fleet/input_document.h"

namespace oklog::cmd {

// Stops or starts it on the agents that `on` selects, or on all if it is empty.
void switch_input(fleet::input_document& d, bool paused, const fleet::selection& on);
// Removes it from the selected agents. REQUIRES: `on` is not empty.
void leave_out(fleet::input_document& d, const fleet::selection& on);
// Makes the selected agents read it again. `fresh` is a new id.
void reset_input(fleet::input_document& d, const fleet::selection& on, const ulid& fresh);

// Copies `paused`, `switched` and `resets` from `now`, except those in `named`.
void keep_unnamed(fleet::input_document& next, const std::set<std::string>& named,
                  const fleet::input_document& now);

// `own` are the tags that the agent was started with. A tag in both lists is added.
void change_tags(fleet::agent_document& d, const std::vector<std::string>& own,
                 const std::vector<std::string>& add, const std::vector<std::string>& remove);

}  // namespace oklog::cmd
