// Supplies a search with the blocks that it has to read, one part of its time range after another,
// so that the lists of blocks stay short (rule K23). Use it only on the loop thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "oklog/node/scan_driver.h"
#include "oklog/store/scan_plan.h"

namespace oklog::node {

class block_supplier {
 public:
  struct span {
    ulid from;
    ulid to;
    std::vector<block_ref> blocks;
    std::optional<time_histogram> counted = {};  // The matches in the blocks that are not listed.
  };

  virtual ~block_supplier() = default;
  // Returns true if it is known that no span is left.
  virtual bool done() const = 0;
  // Returns the next span in the query's order, or nullopt if none was left. REQUIRES: !done().
  virtual env::awaitable<std::optional<span>> next(const scan_plan& plan) = 0;
  // Returns the driver for a scan of the last span.
  virtual std::unique_ptr<scan_driver> drive(scan& s) = 0;
  // Returns the cost of selecting blocks so far.
  virtual query_stats stats() const = 0;
};

// The query outlives the result.
using supply_maker = std::function<std::unique_ptr<block_supplier>(const query&)>;

}  // namespace oklog::node
