// Which agents something is meant for.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"

namespace oklog::fleet {

// What decides which inputs an agent gets.
struct agent_facts {
  std::string id;                 // permanent, even if the host is renamed
  std::string host;               // its machine, as its lines are labelled
  std::vector<std::string> tags;  // its own tags, with the changes made in the cluster
};

// Selects an agent that has one of the tags, or whose host or id matches one of the patterns. Case
// does not matter.
struct selection {
  std::vector<std::string> tags;   // "web"; "web+eu": both
  std::vector<std::string> hosts;  // with * and ?

  bool empty() const { return tags.empty() && hosts.empty(); }
  friend bool operator==(const selection&, const selection&) = default;
};
// False for an empty one.
bool selects(const selection& which, const agent_facts& agent);

// [A-Za-z0-9][A-Za-z0-9_.:/-]*, at most 64 bytes.
bool valid_tag(std::string_view tag);
inline constexpr std::size_t selected_max = 1000;  // tags, and patterns, of one selection
// Error: invalid, with the reason.
result<> check_selection(const selection& which);

}  // namespace oklog::fleet
