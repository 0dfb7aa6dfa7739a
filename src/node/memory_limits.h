// Memory limits for queries, streams and pushed lines. The limits are lower on a small machine or
// container, so that clients that stop reading their responses cannot exhaust its memory.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "oklog/node/config.h"

namespace oklog::node {

// This limit applies to the whole cluster, because one store may have to evaluate every rule.
inline constexpr std::size_t alert_rules_max = 2000;

struct memory_limits {
  std::size_t queries = queries_max;                     // The number of concurrent queries.
  std::size_t parts = query_parts_max;                   // Concurrent subqueries from other nodes.
  std::size_t matches = std::size_t{512} * 1024 * 1024;  // Buffered bytes for each kind of query.
  std::size_t streams = streams_max;
  std::size_t stream_queue = stream_queue_max;          // Bytes queued for each stream.
  std::size_t stream_shared = stream_shared_max;        // Bytes queued for all streams together.
  std::size_t stream_memory = stream_memory_default;    // Lines that each stream remembers.
  std::size_t pushed = std::size_t{256} * 1024 * 1024;  // Bytes of pushed text in flight.
  std::size_t rules = alert_rules_max;                  // The maximum number of alert rules.
  std::size_t rule_queries = 8;  // Concurrent alert queries, each for short and long time ranges.
  std::size_t write_helpers = 15;  // Further threads that encode blocks, each with about 25 MiB.

  // Returns how many bytes of matches the query of one alert rule may buffer.
  std::size_t rule_matches() const { return matches / 8 / rule_queries; }
};

// `total` is the memory in bytes that this process may use, or 0 if that is unknown.
inline memory_limits limits_for(std::uint64_t total) {
  memory_limits m;
  if (total == 0) return m;
  constexpr std::uint64_t mib = std::uint64_t{1024} * 1024;
  const auto lower = [](std::size_t& limit, std::uint64_t to, std::uint64_t least) {
    limit = std::min<std::uint64_t>(limit, std::max(to, least));
  };
  // Besides its matches, each query needs a few MiB for reading and sending.
  lower(m.queries, total / (16 * mib), 4);
  lower(m.parts, total / (8 * mib), 16);
  lower(m.matches, total / 8, 16 * mib);
  lower(m.streams, total / (16 * mib), 4);
  lower(m.stream_queue, total / 256, mib / 4);
  lower(m.stream_shared, total / 16, 4 * mib);
  lower(m.stream_memory, total / 2048, 250'000);
  lower(m.pushed, total / 4, 64 * mib);             // The largest request must always fit.
  lower(m.rules, total / (448 * mib / 1024), 100);  // A "1 GB" machine reports less than 1 GiB.
  lower(m.rule_queries, total / (112 * mib), 2);
  lower(m.write_helpers, total / (224 * mib), 0);
  return m;
}

}  // namespace oklog::node
