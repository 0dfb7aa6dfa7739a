// Runs `oklog backup` against a history's cluster, restores the backup as a separate cluster, and
// checks the restored lines and rules against the promises in docs/backups.md (K82).
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "features/backup/copier/backup_run.h"
#include "testing/history/admin_machine.h"
#include "testing/history/answers.h"
#include "testing/history/participants.h"
#include "testing/history/rule_changes.h"
#include "testing/history/rule_replicas.h"

namespace oklog::history {

class backup_drills {
 public:
  backup_drills(const participants& parts, admin_machine& machine, rule_replicas& replicas,
                const rule_changes& changes);

  // Carries out the plan's `backup` events one after another. They all use the same directory.
  env::awaitable<void> run();
  // Samples the nodes' clocks until the task is cancelled.
  env::awaitable<void> watch_clocks();
  // Updates and restores the backup once more. This run must be complete.
  env::awaitable<void> back_up_healthy_cluster();

 private:
  // Describes what the last run that ended without an error has promised.
  struct backup_promise {
    duration begun = {};
    duration complete_to = {};  // The backup has the lines that were acknowledged before this.
    answer_claim lines;
    bool was_complete = false;
    std::map<std::size_t, unsigned> replicas;  // The generations of the replicas that it read.
    std::set<std::uint64_t> given_up;          // The lines whose loss was accepted before the run.
  };

  env::awaitable<void> drill(fault_event event);
  // Returns the reason why the run failed or was incomplete, or an empty string.
  env::awaitable<std::string> update(std::size_t store);
  void note_promise(backup::backup_run& run, backup_promise promise);
  env::awaitable<void> restore();
  node::config restored_config() const;
  env::awaitable<std::string> check_restored_node(std::string url);
  result<> check_lines(const std::string& body);

  participants parts_;
  admin_machine& machine_;
  rule_replicas& replicas_;
  const rule_changes& changes_;
  sim::host& host_;  // This machine holds the backup, and runs the restored node.
  // Each entry has a virtual time, and the latest time that any node's clock had shown by then.
  std::vector<std::pair<duration, wall_time>> clock_samples_;
  std::optional<backup_promise> promise_;
  std::set<ulid> restored_records_;
  unsigned restores_ = 0;
};

}  // namespace oklog::history
