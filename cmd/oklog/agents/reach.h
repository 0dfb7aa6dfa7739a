// Describes which agents an input applies to, and determines which agents have applied a version.
// This code does no I/O.
#pragma once

#include <string>
#include <vector>

#include "features/fleet/fleet_api.h"
#include "features/fleet/input_document.h"
#include "oklog/api/document_api.h"
#include "oklog/document/document.h"

namespace oklog::cmd {

fleet::agent_facts facts_of(const api::seen_agent& a);
// Returns the agent's host name, or its ID if another agent has the same host name.
std::string name_of(const api::seen_agent& a, const api::fleet_view& among);

// Returns the agent's report on this fleet input. Returns null if there is no report, or if the
// agent only has a local input with that name.
const fleet::input_report* report_on(const api::seen_agent& a, const std::string& name);

// Returns text such as "applies to 2 agents: web1, web2". Names are looked up in `all`.
std::string reach_text(const fleet::input_preview& reach, const api::fleet_view& all);

// Returns a line for each other input that matches the same files, naming the one that reads them.
std::string overlaps_text(const fleet::input_preview& reach);

// An input that no longer applies to any agent.
struct orphaned_input {
  std::string name;
  fleet::input_document document;
};
// Returns the inputs that applied to some agent in `before`, but apply to none in `after`.
std::vector<orphaned_input> orphaned_inputs(const std::vector<api::named_edition>& inputs,
                                            const fleet::fleet_preview& before,
                                            const fleet::fleet_preview& after);

enum class follows {
  yes,
  not_yet,
  no,    // The agent refused the change, reverted it, or cannot read the sources.
  away,  // The agent is offline, and will apply the change when it reconnects.
};
struct follower {
  follows how = follows::yes;
  std::string why;  // Empty if `how` is `yes`.
};
// Checks whether the agent is in the state that this version of the input requires.
follower follows_version(const api::seen_agent& a, const std::string& name,
                         const document::version& at, const fleet::input_document& d);
// Checks whether the agent has applied the deletion of an input.
follower follows_deletion(const api::seen_agent& a, const std::string& name);

}  // namespace oklog::cmd
