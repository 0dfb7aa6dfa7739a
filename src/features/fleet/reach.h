// Computes which agents receive each input, and how a proposed change would affect each agent.
// Nodes do this for the web UI and `oklog agents` (features/fleet/fleet_api.h). It does no I/O.
#pragma once

#include <atomic>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "features/fleet/input_document.h"
#include "features/fleet/orders.h"
#include "oklog/document/document.h"

namespace oklog::fleet {

inline constexpr std::size_t proposal_bytes_max = std::size_t{4} << 20;
inline constexpr std::size_t reach_entries_max = 1'000'000;  // Total agent entries in one response.

// A proposed change, consisting of documents that would replace the current ones.
struct proposal {
  std::map<std::string, std::optional<input_document>> inputs;  // By name. nullopt deletes it.
  std::map<std::string, agent_document> agents;                 // Keyed by agent ID.
  friend bool operator==(const proposal&, const proposal&) = default;
};
// {"inputs":{"nginx":DOCUMENT,"old":null},"agents":{"web7-3f2a":DOCUMENT}}
std::string to_json(const proposal& p);
// Returns an `invalid` error that names the wrong document and key.
result<proposal> parse_proposal(std::string_view text);

struct known_agent {
  agent_facts facts;
  std::vector<std::string> own_tags;  // The tags that the agent was started with.
  std::vector<std::string> inputs;    // The names of the inputs in the agent's report.
};

// `again` means that the agent reads the input again from the beginning.
enum class effect { begins, resumes, pauses, ends, changes, again };

struct input_preview {
  struct later_agent {
    std::string id;
    unsigned percent = 0;  // The smallest rollout percentage that includes the agent.
    friend bool operator==(const later_agent&, const later_agent&) = default;
  };
  struct affected_agent {
    std::string id;
    effect what = effect::changes;
    wanted state = wanted::running;  // The input's state after the change.
    friend bool operator==(const affected_agent&, const affected_agent&) = default;
  };
  // Describes two inputs that would match the same file. An unnamed local input has an empty name.
  struct overlap {
    std::string path;    // One such file, or a glob pattern if no agent has reported a file.
    std::string reader;  // The input that reads the file.
    std::string other;   // The input that matches the file but does not read it.
    bool moves = false;  // True if the change moves the file from `other` to `reader`.
    std::uint64_t agents = 0;
    friend bool operator==(const overlap&, const overlap&) = default;
  };
  std::string name;
  std::vector<std::string> reached;  // IDs of the agents that get this version, even if paused.
  std::vector<later_agent> later;    // Selected agents that the rollout does not include yet.
  std::vector<affected_agent> affected;
  std::vector<overlap> overlaps = {};  // Filled in by node/reach_overlaps.h.

  bool selects_nobody() const { return reached.empty() && later.empty(); }
  friend bool operator==(const input_preview&, const input_preview&) = default;
};
using fleet_preview = std::vector<input_preview>;  // Sorted by name.

// Returns true if the agent receives this version of the input `name`, even if it is paused.
bool reaches(const input_document& d, std::string_view name, const agent_facts& agent);

// Previews the proposal's effect on its inputs, or on all current inputs if it contains none. Lists
// keep the order of `agents`. Errors: invalid (more than `reach_entries_max` entries), cancelled.
result<fleet_preview> reach_of(const proposal& p, const document::document_set& in_force,
                               const std::vector<known_agent>& agents,
                               const std::atomic<bool>& cancelled);

// {"inputs":[{"name":"nginx","reached":[ID],"later":[{"id":ID,"percent":59}],
//             "affected":[{"id":ID,"effect":"begins","state":"running"}],
//             "overlaps":[{"path":PATH,"reader":NAME,"other":NAME,"moves":true,"agents":N}]}]}
std::string to_json(const fleet_preview& all);
// Error: corruption.
result<fleet_preview> parse_reach(std::string_view text);

}  // namespace oklog::fleet
