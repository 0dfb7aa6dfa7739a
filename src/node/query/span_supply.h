// Hands one search the blocks that it has to read, a span of its time range after the other, so
// that the lists of blocks stay short (rule K23). Loop thread only.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "oklog/node/scan_driver.h"

namespace oklog::node {

class span_supply {
 public:
  struct span {
    ulid from;
    ulid to;
    std::vector<block_ref> blocks;
  };

  virtual ~span_supply() = default;
  // Whether it knows that no span is left.
  virtual bool done() const = 0;
  // In the query's order. Nothing if no span was left after all. REQUIRES: !done().
  virtual env::awaitable<std::optional<span>> next() = 0;
  // For a scan over the blocks of the last span.
  virtual std::unique_ptr<scan_driver> drive(scan& s) = 0;
  // Of choosing the blocks so far.
  virtual query_stats stats() const = 0;
};

// The query outlives the result.
using supply_maker = std::function<std::unique_ptr<span_supply>(const query&)>;

}  // namespace oklog::node
