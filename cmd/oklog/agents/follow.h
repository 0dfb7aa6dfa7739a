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
  std::optional<fleet::input_document> is;  // none: it was deleted
  std::vector<std::string> concerns;        // ids of agents
};

// The ids of the agents that have the input or will get it, among those that -tag and -host select.
// `next` is null for a deletion.
std::vector<std::string> concerned(const agents_options& o, const api::fleet_view& all,
                                   const std::string& name, const fleet::input_document* next);
// The same for new settings, which only the agents within their share get.
std::vector<std::string> concerned_by_text(const agents_options& o, const api::fleet_view& all,
                                           const std::string& name,
                                           const fleet::input_document& next);

// Prints how many agents have applied it, such as "nginx is stopped on 11 of 12 agents", and names
// the others with their reasons. Returns the exit code.
env::awaitable<int> follow(const agents_call& c, std::string what, std::vector<written_input> all);

}  // namespace oklog::cmd
