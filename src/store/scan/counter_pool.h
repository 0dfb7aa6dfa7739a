// The counters of a scan. Merging many values costs more than counting the lines of a few blocks,
// so a counter serves many pieces of work before its counts are added to the scan's.
#pragma once

#include <memory>
#include <vector>

#include "oklog/query/histogram.h"
#include "store/scan/columns/column_counter.h"

namespace oklog {

class counter_pool {
 public:
  struct lease {
    std::unique_ptr<column_counter> counter;
    unsigned pieces = 0;    // that it has served
    std::size_t bytes = 0;  // its size when it was last given back
    std::size_t charged = 0;
  };

  // `total` outlives it.
  explicit counter_pool(time_histogram& total) : total_(total) {}
  ~counter_pool();
  counter_pool(const counter_pool&) = delete;
  counter_pool& operator=(const counter_pool&) = delete;

  lease borrow();
  // Adds its counts to the total if they are large, if the node has no room for them, or if
  // progress should show.
  void give_back(lease used);
  // Adds the counts of all that were given back.
  void flush();

 private:
  bool recharge(lease& one, std::size_t bytes);

  time_histogram& total_;
  std::vector<lease> idle_;
  std::size_t charged_ = 0;  // for all counters, to the question's memory
};

}  // namespace oklog
