// Carries out the faults that only histories with rules or a bucket have: those of the bucket,
// clocks that are far ahead, and leaps of time.
#pragma once

#include <map>

#include "testing/history/bucket_judge.h"
#include "testing/history/fleet.h"
#include "testing/history/keeping_operator.h"

namespace oklog::history {

class keeping_trouble {
 public:
  keeping_trouble(sim::world& world, fleet& nodes, bucket_judge& objects, keeping_operator& person,
                  const plan& p)
      : world_(world), nodes_(nodes), objects_(objects), person_(person), plan_(p) {}

  // The events of the plan, each at its moment, until heal().
  env::awaitable<void> run();
  void heal();

 private:
  // `on`: it begins; otherwise it ends.
  void apply(const fault_event& e, bool on);
  void set_clock_error(sim::host& machine, duration error);

  sim::world& world_;
  fleet& nodes_;
  bucket_judge& objects_;
  keeping_operator& person_;
  const plan& plan_;
  std::map<std::string, duration> clock_errors_;  // by host
  bool healed_ = false;
};

}  // namespace oklog::history
