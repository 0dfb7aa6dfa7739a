// The counters of a scan. Merging many values costs more than counting the lines of a few blocks,
// so a counter serves many pieces of work before its counts are added to the scan's.
#pragma once

#include <memory>
#include <vector>

#include "oklog/query/histogram.h"
#include "store/column_counter.h"

namespace oklog {

class counter_pool {
 public:
  struct lease {
    std::unique_ptr<column_counter> counter;
    unsigned pieces = 0;  // that it has served
  };

  // `total` outlives it.
  explicit counter_pool(time_histogram& total) : total_(total) {}

  lease borrow();
  // Adds its counts to the total if they are large, or if progress should show.
  void give_back(lease used);
  // Adds the counts of all that were given back.
  void flush();

 private:
  time_histogram& total_;
  std::vector<lease> idle_;
};

}  // namespace oklog
