// Stores each known agent's last report and the node that received it. This code does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "oklog/base/time.h"
#include "oklog/base/ulid.h"

namespace oklog::node {

struct register_limits {
  std::size_t agents = 20'000;
  std::size_t bytes = std::size_t{128} << 20;  // The total size of all reports.
};
inline constexpr duration agent_forgotten_after = std::chrono::hours(24 * 7);
inline constexpr std::size_t forgotten_max = 10'000;

struct heard_agent {
  std::string report;  // One line of JSON, left unparsed because few reports are ever read.
  bool leaving = false;
  ulid node;         // The node that received the report.
  std::string from;  // The agent's address, as seen by that node.
  boot_time at{};
  std::uint64_t number = 0;  // The sequence number of the change that added this report.
  // These fields detect two agents that share an ID. `other_life` is the start time of the previous
  // process that reported with this ID. `returned` is when the two processes last alternated.
  std::uint64_t other_life = 0;
  std::optional<boot_time> returned{};
  // These warnings are set only on the node that received the report.
  std::string config_warning = {};
  std::string input_warning = {};  // Describes the first input that cannot run.
};
// Returns true if two agents are running with the same ID, as can happen on a cloned machine.
bool is_twice(const heard_agent& a, boot_time now);

class agent_registry {
 public:
  // Changes are numbered from `first_number`, which must exceed all numbers used before a restart.
  explicit agent_registry(std::uint64_t first_number, register_limits most = {})
      : most_(most), number_(first_number) {}

  // Stores a report and sets `a.number`. Returns false if a later report is known or the agent was
  // removed since. A process's shutdown report overrides its other reports, in any arrival order.
  // If the registry exceeds its limits, the agents that have been silent longest are dropped.
  bool note(const std::string& id, heard_agent a);
  // Removes the agent and ignores its reports up to `at`, even if other nodes pass them on later.
  // Returns false if there was no such report to remove.
  bool forget(const std::string& id, boot_time at);
  // Removes agents that have not reported for `agent_forgotten_after`.
  void drop_old(boot_time now);

  const std::map<std::string, heard_agent>& all() const { return all_; }
  const std::map<std::string, boot_time>& forgotten() const { return forgotten_; }
  // Returns a sequence number that increases with each change.
  std::uint64_t number() const { return number_; }
  // Returns the sequence number of the last change that added or removed an agent.
  std::uint64_t members_number() const { return members_number_; }

 private:
  void erase(std::map<std::string, heard_agent>::iterator at);
  void make_room();

  register_limits most_;
  std::map<std::string, heard_agent> all_;
  std::map<std::string, boot_time> forgotten_;
  std::size_t bytes_ = 0;
  std::uint64_t number_;
  std::uint64_t members_number_ = 0;
};

}  // namespace oklog::node
