// Queries continuously, and checks each claim to have all of a machine's lines up to some time
// against what its programs had written by then. No answer may claim lines that an agent still
// holds, whether it is frozen, dead or cut off.
#pragma once

#include <functional>
#include <string>

#include "oklog/query/coverage.h"
#include "testing/history/agents.h"

namespace oklog::history {

class agent_claims {
 public:
  // All arguments must outlive it.
  agent_claims(sim::world& world, fleet& nodes, const agents& writers, const plan& p,
               const ledger& book, std::function<void(std::string)> wrong);

  // Until its task is stopped.
  env::awaitable<void> ask_for_ever();
  // How many claims about a machine were checked.
  std::uint64_t made() const { return made_; }

 private:
  env::awaitable<void> ask(std::size_t node);
  std::int64_t clock_errors_ms() const;
  std::string broken_by(std::size_t machine, const coverage& says,
                        const std::set<std::uint64_t>& found) const;

  sim::world& world_;
  fleet& nodes_;
  const agents& writers_;
  const plan& plan_;
  const ledger& book_;
  std::function<void(std::string)> wrong_;
  prng random_;
  std::uint64_t made_ = 0;
};

}  // namespace oklog::history
