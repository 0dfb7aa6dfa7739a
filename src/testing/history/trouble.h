// Carries out the faults of a plan, and undoes them all in the end.
#pragma once

#include <map>
#include <set>
#include <string>

#include "oklog/env/task_group.h"
#include "testing/history/agents.h"
#include "testing/history/disk_judge.h"
#include "testing/history/fleet.h"

namespace oklog::history {

class trouble {
 public:
  trouble(sim::world& world, fleet& nodes, agents& followers, disk_judge& disks, const plan& p);

  // The events of the plan, each at its moment.
  env::awaitable<void> run();
  // Starts one fault. After heal(), the caller must undo it.
  void begin(const fault_event& e);
  // Everything is well again, and everybody is told to run who is not gone.
  void heal();
  // No more events, and nothing of them is undone.
  void end();
  // Of each kind those that happened.
  const std::map<fault, std::uint64_t>& happened() const { return happened_; }
  // Ids of stores and ingesters whose disks are lost, as members go by.
  std::vector<std::string> lost_members() const;
  // Call this before a node loses its disk or its IDs, so that the operator removes those IDs.
  void note_loss(std::size_t i);
  // Call this before an operator accepts the loss of the store or ingester with this ID.
  void accept_loss_of(const std::string& id);
  // Whose stores were ever told to drain.
  const std::set<std::size_t>& drained() const { return drained_; }

  // Called when a node has been declared down during a brief split, just before the split heals.
  std::function<void()> on_declared_down;

 private:
  void make_cut(const fault_event& e);
  void cut_off(const std::set<std::string>& inside, duration lasts);
  env::awaitable<void> split_briefly(std::size_t i, fault_event e);
  env::awaitable<std::size_t> count_down_nodes(std::size_t observer);
  void die(std::size_t i, const fault_event& e);
  void fail_everywhere(const fault_event& e);
  void lose_disk(std::size_t i, const fault_event& e);
  void lose_queue(std::size_t i, const fault_event& e);
  void cut_site(std::size_t i, const fault_event& e);
  env::awaitable<void> wipe_site(std::size_t i, fault_event e);
  void join(const fault_event& e);
  void harm_disk(std::size_t i, const fault_event& e);
  void harm_agent(const fault_event& e);
  void flip(std::size_t i, const fault_event& e);
  void forget(const fault_event& e);
  void drain(std::size_t i, const fault_event& e);
  env::awaitable<void> say_drain(std::size_t i, duration lasts);
  env::awaitable<void> say_forget(std::vector<std::string> ids, std::size_t to);
  bool may_be_gone(std::size_t i) const;
  env::awaitable<void> start_later(std::size_t i, duration wait);
  env::awaitable<void> watch_torn(std::size_t i, duration wait);
  env::awaitable<void> undo_later(duration wait, std::function<void()> undo);
  void later(duration wait, std::function<void()> undo);
  env::awaitable<void> clog_slowly(fault_event e);
  void set_weather(std::uint64_t loss, std::uint64_t duplication, std::uint64_t reordering);
  std::string some_host(std::uint64_t which) const;

  sim::world& world_;
  fleet& nodes_;
  agents& agents_;
  disk_judge& disks_;
  const plan& plan_;
  prng random_;
  env::task_group tasks_;
  std::map<fault, std::uint64_t> happened_;
  // Or one that has lost its ingester's directory alone.
  struct lost_machine {
    std::vector<std::string> ids;
    std::set<std::uint64_t> lines;  // of which it had the only copy
    std::size_t number = 0;
    unsigned starts = 0;  // by then
    bool forgotten = false;
  };
  void accept_loss(lost_machine& m);
  std::vector<lost_machine> lost_;
  std::set<std::size_t> drained_;
  std::set<std::size_t> failing_;  // machines whose disks had errors
  bool healed_ = false;
};

}  // namespace oklog::history
