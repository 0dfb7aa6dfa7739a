// Checks rule R11: whenever the other judges find lines that are lost or stuck, and no admin has
// asked for that, `oklog status` tells of it. It asks the nodes only then.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "oklog/base/json.h"
#include "testing/history/disk_judge.h"

namespace oklog::history {

class status_judge {
 public:
  status_judge(sim::world& world, fleet& nodes, disk_judge& disks, bucket_judge& objects,
               std::function<void(std::string)> wrong);

  // Until its task is stopped.
  env::awaitable<void> look_for_ever(duration every);
  // Looks for lost lines, after all faults are healed and before an operator gives them up.
  void expect_losses_told();
  // A loss of which no status has told since; empty: there is none.
  std::string untold() const { return losses_.empty() ? "" : losses_.front().what; }

 private:
  using sign = bool (*)(const json&);
  struct finding {
    std::string what;
    sign told_by;
  };
  struct waiting_segment {
    std::string id;
    unsigned starts = 0;  // of its node
    duration since{};
  };
  std::string stuck_segment(std::size_t node);
  env::awaitable<void> check_queue(std::size_t node);
  // Of the running nodes. Null for one that does not answer, which `oklog status` reports itself.
  env::awaitable<std::vector<json>> ask_all();

  sim::world& world_;
  fleet& nodes_;
  disk_judge& disks_;
  bucket_judge& objects_;
  std::function<void(std::string)> wrong_;
  std::map<std::size_t, waiting_segment> oldest_;  // by node
  std::vector<finding> losses_;
};

}  // namespace oklog::history
