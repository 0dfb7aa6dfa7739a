// Summarises, for an answer, up to when each host's lines have arrived. Most hosts are complete up
// to a second ago. The few that lag are listed separately, so that one host that was cut off at
// noon does not make the whole answer look complete only until noon. Pure.
#pragma once

#include <string>
#include <vector>

#include "node/ingest/holdings_table.h"
#include "oklog/query/query.h"
#include "oklog/query/source_coverage.h"

namespace oklog::node {

// Agents report every second, and other nodes are asked as often.
inline constexpr duration agent_silent_after = std::chrono::seconds(10);

// One machine. If it has several agents, the one furthest behind counts.
struct host_holdings {
  std::string name;
  std::uint64_t until_ms = 0;  // 0: not known
  std::uint64_t lines = 0;
  bool silent = false;
};

source_coverage::holder holder_of(const host_holdings& h);

// Whether the query has no condition that could exclude a host.
bool asks_all_hosts(const query& q);
// The hosts that may have lines for this query.
std::vector<host_holdings> hosts_of(const query& q, const holdings_table& known, boot_time now);

// REQUIRES: `hosts` was collected before the answer's first pin. Otherwise a line that an agent
// handed over in between would count as present, but be in none of the answer's parts.
source_coverage sources_of(const query& q, const std::vector<host_holdings>& hosts, wall_time now);

}  // namespace oklog::node
