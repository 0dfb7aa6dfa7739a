// Simulates machines on which programs write numbered lines to rotating log files while an agent
// follows them. Each line must be stored exactly once, no matter which processes are killed,
// unless an entry in the agent's loss log covers it.
//
// Managed agents get their inputs from documents that the cluster stores (managers.h).
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/forward.h"
#include "oklog/env/task_group.h"
#include "testing/history/fleet.h"
#include "testing/history/ledger.h"

namespace oklog::history {

class agents {
 public:
  static constexpr std::uint16_t port = 7654;
  // The saved configuration.
  static constexpr const char* memory_path = "/var/lib/oklog-agent/fleet";
  static constexpr const char* some_tags[] = {"web", "db", "eu"};
  // Returns the glob for a program's log files, including rotated files.
  static std::string log_pattern(const std::string& program);

  agents(sim::world& world, fleet& nodes, const plan& p, ledger& book);

  // A line's number and the time at which it was written, according to its machine's clock.
  struct written_line {
    std::uint64_t line;
    std::int64_t ms;
  };

  std::size_t size() const { return machines_.size(); }
  const std::string& name(std::size_t i) const { return machines_[i].host->name(); }
  const std::vector<written_line>& written(std::size_t i) const { return machines_[i].written; }
  sim::host& host(std::size_t i) const { return *machines_[i].host; }
  // Returns the tags that agent `i` was started with.
  std::vector<std::string> tags(std::size_t i) const;
  // Starts the agents. The programs write log lines until stop_writing() is called.
  void start();
  void stop_writing() { writing_ = false; }
  // Makes the program on machine `i` write a few more lines, even after stop_writing().
  void write_lines(std::size_t i, prng& random) { write_some(machines_[i], random); }
  // Kills agent `i` or cuts its machine's power. The agent is restarted after `lasts`.
  void die(std::size_t i, bool power_lost, duration lasts);
  // Freezes agent `i` for the duration `lasts`.
  void pause(std::size_t i, duration lasts);
  // Ends all faults and restarts every machine and agent that is down.
  void heal();
  // Polls the agents until all lines are acknowledged, and then records this in the ledger.
  env::awaitable<void> look_for_ever(duration every);
  bool all_sent() const { return why_not_.empty(); }
  const std::string& why_not() const { return why_not_; }
  // Returns the number of lines that need not be stored, because a loss log covers them.
  std::uint64_t reported_lost() const { return reported_lost_; }
  // Stops all agents. Returns false if any of them fails to stop.
  bool stop_all();

 private:
  struct life {
    std::unique_ptr<node::forwarder> process;
    std::optional<int> code;
  };
  struct machine {
    sim::host* host;
    std::shared_ptr<life> now;
    bool off = false;   // True while the machine has no power.
    bool told = false;  // True once the agent is configured to read its program's files.
    std::size_t rotations = 0;
    duration rotates_from{};  // Measured from the start of the simulation.
    std::vector<written_line> written = {};
    bool redirected = false;  // True once an operator has pointed the agent at a new cluster.
    std::set<std::uint64_t> damaged = {};  // The lines whose blocks were damaged in the spool.
    bool covers_damage = false;            // True if the agent's loss log accounts for them all.
  };
  static env::awaitable<void> live(std::shared_ptr<life> l);
  void start_machine(machine& m);
  env::awaitable<void> check_inputs_after_start(machine& m);
  void start_process(machine& m);
  void start_managed(machine& m, node::forward_config config);
  void begin_life(machine& m, node::forward_config config, std::unique_ptr<input::input> from);
  void end_process(machine& m);
  env::awaitable<void> resume_later(std::size_t i, duration wait);
  env::awaitable<void> start_later(std::size_t i, duration wait);
  env::awaitable<void> write_for_ever(std::size_t i);
  env::awaitable<void> damage_spool_later(std::size_t i);
  void damage_spool(machine& m);
  void write_some(machine& m, prng& random);
  std::string some_lines(machine& m, prng& random, bool owed);
  bool is_followed(machine& m);
  void rotate(machine& m, prng& random);
  env::awaitable<std::string> look(machine& m);

  sim::world& world_;
  fleet& nodes_;
  const plan& plan_;
  ledger& book_;
  std::vector<machine> machines_;
  std::vector<std::uint64_t> lines_;  // The numbers of all lines that were written.
  std::string why_not_ = "nobody has asked yet";
  bool writing_ = true;
  bool healed_ = false;
  env::task_group living_;
  env::task_group tasks_;
  std::uint64_t reported_lost_ = 0;
};

}  // namespace oklog::history
