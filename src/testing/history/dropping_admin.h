// Adds, replaces and removes rules that drop lines while things go wrong, and tells the ledger
// which lines they select (rule K36).
#pragma once

#include "testing/history/fleet.h"
#include "testing/history/ledger.h"

namespace oklog::history {

class dropping_admin {
 public:
  // All outlive it.
  dropping_admin(sim::world& world, fleet& nodes, const plan& p, ledger& book)
      : world_(world), nodes_(nodes), book_(book), random_(p.seed ^ 0x64726f70) {}

  // Changes rules until heal(), and then removes them.
  env::awaitable<void> run();
  void heal() { healed_ = true; }
  // No node has a rule in force any more.
  bool done() const { return done_; }

 private:
  env::awaitable<void> change();
  env::awaitable<bool> remove_all();
  std::string draw_terms();

  sim::world& world_;
  fleet& nodes_;
  ledger& book_;
  prng random_;
  bool healed_ = false;
  bool done_ = false;
};

}  // namespace oklog::history
