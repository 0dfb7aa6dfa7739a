// Checks rule R11, which requires `oklog status` to report any lines that are lost or stuck, unless
// an admin caused this. It requests the status only when another checker finds such lines.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "oklog/base/json.h"
#include "testing/history/disk_judge.h"

namespace oklog::history {

// The status is OK as soon as a stalled queue moves again. Its oldest segment must then leave
// within this time.
inline constexpr duration queue_drains_within = std::chrono::seconds(10);

class status_judge {
 public:
  status_judge(sim::world& world, fleet& nodes, disk_judge& disks, bucket_judge& objects,
               std::function<void(std::string)> wrong);

  // Runs until the task is cancelled.
  env::awaitable<void> look_for_ever(duration every);
  // Looks for lost lines. Call this after all faults end and before an operator accepts the losses.
  void expect_losses_told();
  // Describes a loss that no status response has reported yet, or returns an empty string.
  std::string untold() const { return losses_.empty() ? "" : losses_.front().what; }

 private:
  using sign = bool (*)(const json&);
  struct finding {
    std::string what;
    sign told_by;
  };
  struct waiting_segment {
    std::string id;
    unsigned starts = 0;  // The number of times that the segment's node has started.
    duration since{};
  };
  std::string stuck_segment(std::size_t node);
  env::awaitable<void> check_queue(std::size_t node);
  // Returns each running node's status, or null if the node does not respond (which is reported).
  env::awaitable<std::vector<json>> ask_all();

  sim::world& world_;
  fleet& nodes_;
  disk_judge& disks_;
  bucket_judge& objects_;
  std::function<void(std::string)> wrong_;
  std::map<std::size_t, waiting_segment> oldest_;  // Keyed by node.
  std::vector<finding> losses_;
};

}  // namespace oklog::history
