// Simulates an operator who knows only what `oklog status` prints, and which disks are lost. The
// operator runs each command that a problem suggests, provided that the stated condition holds.
#pragma once

#include <map>
#include <set>
#include <string>

#include "testing/history/status_reader.h"

namespace oklog::history {

class status_operator {
 public:
  status_operator(const participants& parts, status_reader& reader);

  // Reads the status of a random node, and acts on it if the plan says so.
  env::awaitable<void> check_status();
  // Call this when the last fault has ended. From then on, running a command once must be enough.
  void heal();
  // Allows the commands that accept a loss in the bucket.
  void allow_bucket_commands() { may_change_bucket_ = true; }
  // Makes the operator want all drained stores back in service.
  void want_drains_cancelled() { cancels_drains_ = true; }
  // Returns the successful commands that named this node since the faults ended.
  std::set<std::string> commands_run_for(const std::string& id) const;

 private:
  struct remedy {
    std::string command;   // For example, "oklog forget -accept-loss ID".
    std::string kind;      // The command without its argument.
    std::string argument;  // The ID of a node or a cluster, or empty.
    std::string sentence;  // The sentence that contains the command.
  };
  struct progress {
    duration first_seen{};
    std::optional<duration> first_tried = {};
    bool succeeded = false;
    std::string response = {};
  };
  static std::vector<remedy> remedies_in(const std::string& text);
  bool should_run(const remedy& r) const;
  env::awaitable<void> consider(remedy r, std::string key, const status_reading& reading);
  env::awaitable<reply> run_command(remedy r, const status_reading& reading);
  env::awaitable<reply> post(std::string node_id, std::string target);

  participants parts_;
  status_reader& reader_;
  prng random_;
  duration reaction_time_;
  std::map<std::string, progress> remedies_;  // Keyed by the command and the objects it is for.
  std::set<std::string> counted_;             // The commands that the tallies include.
  bool healed_ = false;
  bool may_change_bucket_ = false;
  bool cancels_drains_ = false;
};

}  // namespace oklog::history
