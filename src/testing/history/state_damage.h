// Damages a node's small state files, checks that the node reacts as the manual says (K81), and
// does what the manual asks of the operator. See "Damaged files" in docs/reference/nodes.md.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "oklog/base/json.h"
#include "testing/history/admin_machine.h"
#include "testing/history/participants.h"
#include "testing/history/rule_replicas.h"

namespace oklog::history {

class state_damage {
 public:
  state_damage(const participants& parts, admin_machine& machine, rule_replicas& replicas)
      : parts_(parts), machine_(machine), replicas_(replicas) {}

  // Carries out a `state_file` event, and returns when the node has recovered from it.
  env::awaitable<void> inflict(fault_event event);
  void heal() { healed_at_ = parts_.world.elapsed(); }
  // Returns a description of any damage that remains on the node, or an empty string.
  env::awaitable<std::string> find_remains(std::size_t node);

 private:
  struct damaged_file {
    std::size_t node = 0;
    std::string path;
    std::optional<std::string> bytes;  // This is nullopt if the file was deleted.
    unsigned generation = 0;           // See rule_replicas.
    document::document_set earlier_documents;
    std::vector<std::string> earlier_ids;
  };

  std::string choose_file(std::size_t node, std::uint64_t choice);
  bool has_another_replica(std::size_t node, const std::string& name);
  bool is_superseded(const damaged_file& file);
  // Waits for the next status of the node. Returns nullopt if the file's disk has been lost since.
  env::awaitable<std::optional<json>> next_status(const damaged_file& file);
  bool is_overdue() const;
  void check_set_aside(const damaged_file& file);
  void accept_loss(const damaged_file& file);
  env::awaitable<void> watch_documents(damaged_file file);
  env::awaitable<void> watch_roster(damaged_file file);
  env::awaitable<void> watch_loss_log(damaged_file file);
  env::awaitable<void> forget_earlier_ids(damaged_file file);
  env::awaitable<void> replace_directories(damaged_file file);
  // Waits until the node's process has ended. Returns false if the task was cancelled.
  env::awaitable<bool> stop_node(std::size_t node);

  participants parts_;
  admin_machine& machine_;
  rule_replicas& replicas_;
  std::set<std::size_t> busy_nodes_;  // These nodes have not yet recovered from earlier damage.
  std::optional<duration> healed_at_;
};

}  // namespace oklog::history
