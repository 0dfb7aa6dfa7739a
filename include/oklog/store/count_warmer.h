// Does ahead of time what the first count over the newest files by service would wait for: it loads
// their labels, and finds out which ids they share (rule L8). No answer depends on it.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "oklog/store/compact.h"

namespace oklog {

class overlap_check;

// For one thread at a time.
class count_warmer {
 public:
  count_warmer();
  ~count_warmer();

  // Turns to the newest of these, up to 1 GiB of text, unless they are the same as last time.
  // REQUIRES: done().
  void take(std::vector<segment_ptr> segments);
  bool done() const { return files_.empty() && !check_; }
  // Blocking, for some milliseconds. REQUIRES: not done().
  void step();

 private:
  std::vector<std::string> names_;  // of the files that were last taken
  std::vector<segment_ptr> files_;  // until the first step
  std::unique_ptr<overlap_check> check_;
};

}  // namespace oklog
