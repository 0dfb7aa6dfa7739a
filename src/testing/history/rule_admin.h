// Saves, replaces and removes rules on random nodes, and checks each response against the disks.
#pragma once

#include "oklog/base/prng.h"
#include "testing/history/admin_machine.h"
#include "testing/history/participants.h"
#include "testing/history/rule_changes.h"
#include "testing/history/rule_replicas.h"

namespace oklog::history {

class rule_admin {
 public:
  rule_admin(const participants& parts, admin_machine& machine, rule_replicas& replicas,
             rule_changes& changes);

  // Changes rules until stop() is called, and then waits for the outstanding responses.
  env::awaitable<void> run();
  void stop() { stopping_ = true; }
  // Makes one more change, which the cluster must save on three disks, or on all if it has fewer.
  env::awaitable<void> change_healthy_cluster();
  // Returns a description of a rule that the node serves but has not saved, or an empty string.
  env::awaitable<std::string> compare_with_disk(std::size_t node);

 private:
  struct served_rule {
    document::version version;
    bool exists = false;
  };
  struct observation {
    unsigned generation = 0;
    document::version version;
  };
  using generation_list = std::vector<unsigned>;

  env::awaitable<std::optional<served_rule>> read(std::size_t node, document::title title);
  // Returns the change if the node acknowledged it.
  env::awaitable<const saved_change*> write(std::size_t node, document::title title, bool removes);
  env::awaitable<void> edit(std::size_t node, document::title title);
  std::optional<document::version> saved_version(std::size_t node, const saved_change& change,
                                                 const reply& response, const served_rule& before);
  void check_replicas(std::size_t node, saved_change& change, bool was_warned,
                      const generation_list& before);
  bool may_believe_it_is_alone(std::size_t node);

  participants parts_;
  admin_machine& machine_;
  rule_replicas& replicas_;
  rule_changes& changes_;
  prng random_;
  std::vector<document::title> titles_;
  std::map<std::pair<std::size_t, document::title>, observation> last_served_;
  std::uint64_t last_serial_ = removed_rule;
  bool stopping_ = false;
};

}  // namespace oklog::history
