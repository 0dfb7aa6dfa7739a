// Reports, for a query result, the time up to which each host's lines have arrived. Most hosts are
// only a second behind. Lagging hosts are listed separately, so that one disconnected host does not
// make the whole result look out of date. This code does no I/O.
#pragma once

#include <string>
#include <vector>

#include "node/ingest/holdings_table.h"
#include "oklog/query/query.h"
#include "oklog/query/source_coverage.h"

namespace oklog::node {

// Agents report every second, and other nodes are polled at the same interval.
inline constexpr duration agent_silent_after = std::chrono::seconds(10);

// The backlog of one host. If the host has several agents, the one furthest behind sets `until_ms`.
struct host_backlog {
  std::string name;
  std::uint64_t until_ms = 0;  // 0 if unknown.
  std::uint64_t lines = 0;
  bool silent = false;
};

source_coverage::holder holder_of(const host_backlog& h);

// Returns true if the query has no condition that could exclude a host.
bool asks_all_hosts(const query& q);
// Returns the hosts that may have lines that match the query.
std::vector<host_backlog> hosts_of(const query& q, const holdings_table& known, boot_time now);

// `hosts` must be collected before the query selects its segments. Otherwise, a line that an agent
// delivered in between would be reported as present although the result does not include it.
source_coverage sources_of(const query& q, const std::vector<host_backlog>& hosts, wall_time now);

}  // namespace oklog::node
