// Defines the JSON document of kind "input", which configures an input on agents.
//
//   {"path":["/var/log/nginx/*.log"],   The input's settings are the same as under `inputs` in an
//    "topic":"web",                     agent's config file (docs/agent.md).
//    "tags":["web"],"hosts":["db*"],    Selects the agents. The default is all agents.
//    "except":{"tags":[],"hosts":[]},   Excludes these agents.
//    "paused":true,                     Pauses the input.
//    "switched":[{"paused":true,"tags":[],"hosts":[]}],
//                                       Overrides "paused". The last matching entry wins.
//    "percent":10,                      Rolls this version out to a percentage of the agents.
//                                       The other agents keep the previous version.
//    "resets":[{"id":ULID,              Makes the selected agents (by default, all agents) read
//       "tags":[],"hosts":[]}]}         the input again from the beginning.
//
// During a partial rollout, a version's settings, "tags" and "hosts" apply only to the agents in
// the rollout. "except", "paused", "switched" and "resets" apply to all agents immediately.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "features/fleet/selection.h"
#include "oklog/base/ulid.h"

namespace oklog::fleet {

inline constexpr std::string_view input_kind = "input";
inline constexpr std::size_t resets_max = 20;  // Beyond this limit, the oldest are dropped.
inline constexpr std::size_t switches_max = 50;

struct reset_command {
  ulid id;       // An agent performs each reset only once.
  selection on;  // If empty, all agents are selected.
  friend bool operator==(const reset_command&, const reset_command&) = default;
};

struct pause_switch {
  bool paused = true;
  selection on;  // Never empty.
  friend bool operator==(const pause_switch&, const pause_switch&) = default;
};

struct input_document {
  std::string input;  // A JSON object with all keys except those listed below.
  selection on;       // If empty, all agents are selected.
  selection except;
  bool paused = false;
  std::vector<pause_switch> switched;
  unsigned percent = 100;  // 0 to 100
  std::vector<reset_command> resets;
  friend bool operator==(const input_document&, const input_document&) = default;
};

// Returns an `invalid` error that names the wrong key and the expected value. The input's own
// settings are validated by input/config.h, not here.
result<input_document> parse_input_document(std::string_view json);
// Writes the keys in a fixed order, beginning with the input's own settings.
std::string to_json(const input_document& d);

// Returns true if `on` selects the agent and `except` does not exclude it.
bool meant_for(const input_document& d, const agent_facts& agent);
bool paused_for(const input_document& d, const agent_facts& agent);

// Rejects a document that contains a password or another secret, because all nodes store and
// display documents. The `invalid` error names the key and suggests an alternative.
result<> check_no_secrets(const input_document& d);

// Returns true if the agent is among the first `percent` of agents to receive the input `name`. The
// order is the same for every version, so a 50% rollout includes all agents of a 10% rollout.
bool in_share(std::string_view agent_id, std::string_view name, unsigned percent);
// Returns the smallest rollout percentage, from 1 to 100, that includes this agent. In a small
// fleet, a low percentage may include no agents.
unsigned first_percent(std::string_view agent_id, std::string_view name);

// A document of kind "agent" changes the tags of one agent and is named after the agent's ID. For
// example: {"add":["db"],"remove":["web"]}
inline constexpr std::string_view agent_kind = "agent";
struct agent_document {
  std::vector<std::string> add;
  std::vector<std::string> remove;
  friend bool operator==(const agent_document&, const agent_document&) = default;
};
result<agent_document> parse_agent_document(std::string_view json);
std::string to_json(const agent_document& d);
// Applies the document to the agent's own tags. The result is lowercase, sorted and deduplicated.
std::vector<std::string> tags_in_force(std::vector<std::string> own, const agent_document& d);

}  // namespace oklog::fleet
