// A place where a node keeps lines: its segments, its queue, the trash, a bucket. Each says what is
// left there of an erasure, and the receipt is the sum. Loop thread only.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "oklog/erasure/erasures_in_force.h"

namespace oklog::node {

struct erasure_remains {
  std::uint64_t unchecked = 0;  // files in its range that were not compared with it yet (rule E11)
  std::uint64_t holding = 0;    // files that still hold some of its records
  // Sentences for people: a file that cannot be read, a rewrite that fails and why (rule E10).
  std::vector<std::string> obstacles;

  bool gone() const { return unchecked == 0 && holding == 0 && obstacles.empty(); }
};

class erasure_place {
 public:
  virtual ~erasure_place() = default;

  // For people: "segments", "trash", "queue". Those of a bucket begin with "bucket".
  virtual std::string name() const = 0;
  // From memory, and cheap: it is asked for each of thousands of erasures.
  virtual erasure_remains remains_of(const erasure_in_force& e) const = 0;
};

}  // namespace oklog::node
