// An erasure place is a location where a node stores lines: its segments, queue, trash or bucket.
// Each place reports the data that remains to be erased, and an erasure's receipt adds these up.
// Use only on the event loop thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "oklog/erasure/erasures_in_force.h"

namespace oklog::node {

struct erasure_remains {
  std::uint64_t unchecked = 0;  // Files in the erasure's range not yet checked (rule E11).
  std::uint64_t holding = 0;    // Files that still contain erased records.
  // Messages that explain problems, such as an unreadable file or a failed rewrite (rule E10).
  std::vector<std::string> obstacles;

  bool gone() const { return unchecked == 0 && holding == 0 && obstacles.empty(); }
};

class erasure_location {
 public:
  virtual ~erasure_location() = default;

  // Returns a display name: "segments", "trash", "queue" or a name that starts with "bucket".
  virtual std::string name() const = 0;
  // Must be fast and do no I/O, because it may be called for thousands of erasures.
  virtual erasure_remains remains_of(const erasure_in_force& e) const = 0;
};

}  // namespace oklog::node
