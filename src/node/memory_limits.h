// Memory limits for queries, streams and pushed lines. They are lower on a small machine or in a
// small container, so that clients that do not read cannot exhaust its memory. Pure.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "oklog/node/config.h"

namespace oklog::node {

// Of the whole cluster, since one store may have to run them all.
inline constexpr std::size_t alert_rules_max = 2000;

struct memory_limits {
  std::size_t queries = queries_max;                     // at once
  std::size_t parts = query_parts_max;                   // at once, for other nodes' queries
  std::size_t matches = std::size_t{512} * 1024 * 1024;  // bytes buffered by either kind
  std::size_t streams = streams_max;
  std::size_t stream_queue = stream_queue_max;          // bytes, of each
  std::size_t stream_shared = stream_shared_max;        // bytes, of all
  std::size_t pushed = std::size_t{256} * 1024 * 1024;  // bytes of text under way
  std::size_t rules = alert_rules_max;                  // further alert rules are refused
  std::size_t rule_queries = 8;                         // at once: so many short, and so many long

  // Bytes of matches that the query of one alert rule may buffer.
  std::size_t rule_matches() const { return matches / 8 / rule_queries; }
};

// `total`: the memory that this process may use; 0: unknown.
inline memory_limits limits_for(std::uint64_t total) {
  memory_limits m;
  if (total == 0) return m;
  constexpr std::uint64_t mib = std::uint64_t{1024} * 1024;
  const auto lower = [](std::size_t& limit, std::uint64_t to, std::uint64_t least) {
    limit = std::min<std::uint64_t>(limit, std::max(to, least));
  };
  // Besides its matches, each needs a few MiB for reading and sending.
  lower(m.queries, total / (16 * mib), 4);
  lower(m.parts, total / (8 * mib), 16);
  lower(m.matches, total / 8, 16 * mib);
  lower(m.streams, total / (16 * mib), 4);
  lower(m.stream_queue, total / 256, mib / 4);
  lower(m.stream_shared, total / 16, 4 * mib);
  lower(m.pushed, total / 4, 64 * mib);             // the largest request always fits
  lower(m.rules, total / (448 * mib / 1024), 100);  // a machine of 1 GB has a little less
  lower(m.rule_queries, total / (112 * mib), 2);
  return m;
}

}  // namespace oklog::node
