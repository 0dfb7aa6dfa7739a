// Decides where a managed output continues if stores that may have its position cannot be reached
// (rule A5). Use this code only on the event loop thread.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "features/standing/node/transfer_progress.h"
#include "node/cluster/membership.h"
#include "oklog/document/document.h"
#include "oklog/loss/report.h"

namespace oklog::node {

// Lists the other stores that may have run an output or copied its journal.
struct position_holders {
  struct store {
    ulid id;
    bool retired = false;    // The cluster no longer expects this store to return.
    bool forgotten = false;  // An admin accepted its loss after the output had started.
  };
  std::vector<store> stores;
  std::uint64_t start_ms = 0;  // When the output was first allowed to run.
};

// `versions` is the output's history, newest first. `node_start` is when this node started.
position_holders find_position_holders(const std::vector<document::edition>& versions,
                                       const cluster::roster& roster, const membership& members,
                                       const env::clock& clock, boot_time node_start);

struct output_plan {
  enum class mode {
    normal,
    waiting,  // The output sends nothing, because its position may still be found.
    recent,   // The output holds back the lines before `from_ms` until its position is found.
    lost,     // The position is permanently gone, so those lines will never be sent.
  };
  mode state = mode::normal;
  std::uint64_t from_ms = 0;
  std::string absent_stores = {};  // The IDs of the stores that the output is waiting for.
  friend bool operator==(const output_plan&, const output_plan&) = default;
};

class position_search {
 public:
  // `journal` must outlive this object.
  position_search(env::environment env, const state_journal& journal,
                  std::function<position_holders()> holders);

  output_plan plan(const transfer_progress& progress) const;
  // Saves the plan in `progress`, and reports any gap. `gap` describes the output's whole range.
  void adopt(const output_plan& plan, transfer_progress& progress, loss::event gap);

 private:
  env::environment env_;
  const state_journal& journal_;
  std::function<position_holders()> holders_;
  boot_time began_;
  std::uint64_t recent_ms_;  // Lines from this time on count as recent.
  loss::stall missing_{env_, "output_position_missing"};
};

}  // namespace oklog::node
