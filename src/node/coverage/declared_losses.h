// Derives from the roster which lines were lost with the nodes that an operator declared lost.
#pragma once

#include <algorithm>
#include <vector>

#include "oklog/cluster/roster.h"
#include "oklog/query/query.h"

namespace oklog::node {

// Returns the time of the oldest line that the ingester may hold. Its clock may have gone back
// since its last report.
inline std::uint64_t oldest_of(const cluster::ingester_entry& e) {
  const std::uint64_t said = e.oldest_ms();
  return said > clock_skew_max_ms ? said - clock_skew_max_ms : 0;
}

struct declared_loss {
  ulid id;  // The store or ingester that may have held the only replica.
  std::uint64_t from_ms = 0;
  std::uint64_t to_ms = 0;  // This allows for lines whose timestamps were in the future.
  std::uint64_t declared_ms = 0;

  // Queries and the loss log both show this end, because no line can have arrived any later.
  std::uint64_t shown_to_ms() const { return std::max(from_ms, std::min(to_ms, declared_ms)); }
};

inline std::vector<declared_loss> declared_losses(const cluster::roster& known) {
  std::vector<declared_loss> all;
  for (const auto& [id, r] : known.retirements()) {
    if (r.is_lost()) all.push_back({id, 0, r.loss_ms + clock_skew_max_ms, r.loss_ms});
  }
  for (const auto& [id, e] : known.ingesters()) {
    if (!e.is_lost()) continue;
    // A node that was only cut off may have received lines until it was declared lost.
    const std::uint64_t last = std::max({e.away_ms, e.low_water.ms, e.given_up_ms});
    all.push_back({id, oldest_of(e), last + clock_skew_max_ms, e.given_up_ms});
  }
  return all;
}

}  // namespace oklog::node
