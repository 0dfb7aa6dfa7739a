// Injects the faults that are specific to simulations with retention rules or a bucket. These are
// bucket faults, clocks that run far ahead, and large jumps in time.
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

  // Applies each of the plan's events at its scheduled time, until heal() is called.
  env::awaitable<void> run();
  void heal();

 private:
  // Starts the fault if `on` is true, and ends it otherwise.
  void apply(const fault_event& e, bool on);
  void set_clock_error(sim::host& machine, duration error);

  sim::world& world_;
  fleet& nodes_;
  bucket_judge& objects_;
  keeping_operator& person_;
  const plan& plan_;
  std::map<std::string, duration> clock_errors_;  // Keyed by host.
  unsigned starts_when_skewed_ = 0;
  bool healed_ = false;
};

}  // namespace oklog::history
