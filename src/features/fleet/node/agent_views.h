// Converts the known agents to the formats for users, other nodes and `agents.txt`. Does no I/O.
#pragma once

#include <functional>
#include <vector>

#include "features/fleet/fleet_api.h"
#include "features/fleet/node/agent_registry.h"
#include "oklog/document/document.h"

namespace oklog::node {

api::agent_state state_of(const heard_agent& a, boot_time now);
// Returns the agents with their effective tags, sorted by host. This takes milliseconds, so run it
// in the thread pool.
std::vector<api::seen_agent> as_seen(const std::vector<heard_agent>& some,
                                     const document::document_set& all, boot_time now);
std::vector<fleet::known_agent> as_known(const std::vector<api::seen_agent>& agents);

// Exports the agents that `which` accepts, and all removed agents, for another node or the file.
api::heard_agents told_of(const agent_registry& all, boot_time now,
                          const std::function<bool(const heard_agent&)>& which);
// Merges reports from another node or the file, exported `elapsed` ago. Ignores outdated reports.
void take_in(agent_registry& into, const api::heard_agents& told, boot_time now,
             duration elapsed = {});
// Returns the report without the source lists of its inputs.
std::string without_sources(const std::string& report);

}  // namespace oklog::node
