// Waits until agents have applied a change.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cmd/oklog/agents/command.h"
#include "features/fleet/input_document.h"
#include "oklog/document/document.h"

namespace oklog::cmd {

struct written_input {
  std::string name;
  document::version at;
  std::optional<fleet::input_document> is;  // Nullopt if the input was deleted.
  std::vector<std::string> concerns;        // The IDs of the affected agents.
};

// Returns the IDs of the agents that have or will get the input, limited by -tag and -host. `next`
// is null for a deletion.
std::vector<std::string> concerned(const agents_options& o, const api::fleet_view& all,
                                   const std::string& name, const fleet::input_document* next);
// Like concerned(), but for new settings, which only reach the agents within the rollout.
std::vector<std::string> concerned_by_text(const agents_options& o, const api::fleet_view& all,
                                           const std::string& name,
                                           const fleet::input_document& next);

inline constexpr const char* is_stopped_on = "is stopped on";

// Prints how many agents have applied the change, such as "nginx is stopped on 11 of 12 agents",
// and lists the other agents with a reason for each. Returns the exit code.
env::awaitable<int> follow(const agents_call& c, std::string what, std::vector<written_input> all);

}  // namespace oklog::cmd
