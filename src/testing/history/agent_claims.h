// Runs queries continuously. When a result claims to have all of a machine's lines up to some time,
// this class compares it with the lines written by then. No result may claim lines that an agent
// still holds, even if the agent is frozen, down or partitioned from the network.
#pragma once

#include <functional>
#include <string>

#include "oklog/query/coverage.h"
#include "testing/history/agents.h"
#include "testing/history/disk_judge.h"

namespace oklog::history {

class agent_claims {
 public:
  // All arguments must outlive this object.
  agent_claims(sim::world& world, fleet& nodes, disk_judge& disks, const agents& writers,
               const plan& p, const ledger& book, std::function<void(std::string)> wrong);

  // Runs queries until the task is cancelled.
  env::awaitable<void> ask_for_ever();
  // Returns the number of completeness claims that were checked.
  std::uint64_t made() const { return made_; }

 private:
  env::awaitable<void> ask(std::size_t node);
  std::int64_t clock_errors_ms() const;
  std::string broken_by(std::size_t machine, const coverage& says,
                        const std::set<std::uint64_t>& accounted_for) const;

  sim::world& world_;
  fleet& nodes_;
  disk_judge& disks_;
  const agents& writers_;
  const plan& plan_;
  const ledger& book_;
  std::function<void(std::string)> wrong_;
  prng random_;
  std::uint64_t made_ = 0;
};

}  // namespace oklog::history
