#include "testing/history/aimed_faults.h"

#include <algorithm>

#include "oklog/base/prng.h"
#include "testing/history/plan.h"

namespace oklog::history {
namespace {

using namespace std::chrono_literals;

// Plans one combination of faults, which begins at a random time and centres on a random node.
class fault_combination {
 public:
  fault_combination(plan& p, prng& random)
      : plan_(p),
        random_(random),
        node_(random.below(p.roles.size())),
        start_(p.trouble / 4 + time_below(p.trouble / 3)) {}

  // A node that is cut off cannot empty its queue, so the damage hits lines that are waiting.
  void damage_waiting_queue() {
    isolate(start_, 25s);
    for (const duration delay : {8s, 10s, 12s}) add(fault::flip_queue, start_ + delay, 0s, node_);
    add(fault::kill, start_ + 14s, 1s, node_);
  }

  void tear_writes_repeatedly() {
    for (int i = 0; i < 8; ++i) add(fault::torn, start_ + i * 3s, 200ms, node_);
  }

  // No node can save documents, journals or announcements.
  void fail_all_syncs() {
    for (std::size_t i = 0; i < plan_.roles.size(); ++i) add(fault::sync_errors, start_, 12s, i);
  }

  // The node is slow but is not declared down, so queries and handovers still wait for it.
  void stall_briefly() {
    for (int i = 0; i < 6; ++i) add(fault::pause, start_ + i * 4s, 1500ms + time_below(1s), node_);
  }

  // The stores that have confirmed a draining store's replicas restart before it deletes them.
  void interrupt_drain() {
    add(fault::drain, start_ - 10s, 50s, node_);
    add(fault::kill, start_ + 6s, 18s, next_node());
  }

  // Both sides of a long split run the same jobs and write the same day lists.
  void split_for_long() {
    isolate(start_, 45s);
    if (plan_.keeps) add(fault::leap, start_ + 12s, 0s, 0);
  }

  // Another node must fetch and save an erasure while its disk fails.
  void fail_syncs_during_erasure() {
    const duration erased = first_erasure();
    add(fault::sync_errors, erased - 1s, 10s, next_node());
  }

  // The erased lines are still in the queue of a node that is cut off.
  void erase_from_waiting_queue() {
    const duration erased = first_erasure();
    isolate(erased - 15s, 35s);
  }

  void disturb_bucket_during_erasure() {
    const duration erased = first_erasure();
    add(fault::leap, erased / 4, 0s, 0);
    add(fault::bucket_halves, erased + 1s, 40s, 0);
    add(fault::bucket_throttled, erased + 1s, 40s, 0);
  }

  // After a leap, the stores upload partitions and write day lists.
  void disturb_uploads() {
    add(fault::leap, start_, 0s, 0);
    for (const fault kind : {fault::bucket_halves, fault::bucket_mute, fault::bucket_deaf}) {
      add(kind, start_ - 5s, 45s, 0);
    }
  }

  // The losses come late, when the bucket has objects and lists that queries need.
  void lose_objects() {
    add(fault::leap, plan_.trouble / 8, 0s, 0);
    for (int i = 0; i < 10; ++i) add(fault::bucket_loses, plan_.trouble - i * 3s - 2s, 0s, 0);
  }

 private:
  duration time_below(duration limit) {
    return duration(random_.below(static_cast<std::uint64_t>(limit.count())));
  }

  std::uint64_t next_node() const { return (node_ + 1) % plan_.roles.size(); }

  // Returns the time of the first erasure that was planned, and centres on its node.
  duration first_erasure() {
    const auto found = std::ranges::find(plan_.events, fault::erase, &fault_event::what);
    if (found == plan_.events.end()) return start_;
    node_ = found->where % plan_.roles.size();
    return found->at;
  }

  void add(fault kind, duration at, duration lasts, std::uint64_t node) {
    add({kind, at, lasts, node, random_.next(), random_.next()});
  }

  void add(fault_event event) {
    event.at = std::clamp<duration>(event.at, 1s, plan_.trouble);
    if (plan_.faults.contains(event.what)) plan_.events.push_back(event);
  }

  // The client can still reach every node but this one.
  void isolate(duration at, duration lasts) {
    add({fault::partition, at, lasts, 0, 0, 1ULL << 60 | 1ULL << node_});
  }

  plan& plan_;
  prng& random_;
  std::uint64_t node_;
  const duration start_;
};

}  // namespace

void add_aimed_faults(plan& p) {
  if (p.seed < first_aimed_seed) return;
  const std::pair<bool, void (fault_combination::*)()> combinations[] = {
      {true, &fault_combination::damage_waiting_queue},
      {true, &fault_combination::tear_writes_repeatedly},
      {true, &fault_combination::fail_all_syncs},
      {true, &fault_combination::stall_briefly},
      {true, &fault_combination::interrupt_drain},
      {true, &fault_combination::split_for_long},
      {p.erases, &fault_combination::fail_syncs_during_erasure},
      {p.erases, &fault_combination::erase_from_waiting_queue},
      {p.erases && p.bucket, &fault_combination::disturb_bucket_during_erasure},
      {p.bucket, &fault_combination::disturb_uploads},
      {p.bucket, &fault_combination::lose_objects}};
  // Each combination has its own generator, so that removing a feature does not change the others.
  prng seeds(p.seed ^ 0x61696d6564);
  for (const auto& [applies, combine] : combinations) {
    prng random(seeds.next());
    if (applies && random.chance(1, 3)) (fault_combination(p, random).*combine)();
  }
}

}  // namespace oklog::history
