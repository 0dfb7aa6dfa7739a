// Converts the known agents for users, for other nodes and for the file. Pure.
#pragma once

#include <functional>
#include <vector>

#include "features/fleet/fleet_api.h"
#include "features/fleet/node/agent_registry.h"
#include "oklog/document/document.h"

namespace oklog::node {

api::agent_state state_of(const heard_agent& a, boot_time now);
// Sorted by host, with the tags that the documents give them. Takes milliseconds: run it in the
// pool.
std::vector<api::seen_agent> as_seen(const std::vector<heard_agent>& some,
                                     const document::shelf& all, boot_time now);
std::vector<fleet::known_agent> as_known(const std::vector<api::seen_agent>& agents);

// The agents that `which` accepts, and all forgotten ones, for another node or the file.
api::heard_agents told_of(const agent_registry& all, boot_time now,
                          const std::function<bool(const heard_agent&)>& which);
// Merges what another node or the file said `elapsed` ago. Outdated reports are ignored.
void take_in(agent_registry& into, const api::heard_agents& told, boot_time now,
             duration elapsed = {});
// The report without the sources of its inputs.
std::string without_sources(const std::string& report);

}  // namespace oklog::node
