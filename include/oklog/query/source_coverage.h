// Describes the time up to which a result includes all lines from the queried hosts, and which
// hosts still have undelivered lines. Agents report this data (docs/reference/protocol.md, HELD).
// It does not affect whether a result is marked as full or partial.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "oklog/base/time.h"

namespace oklog {

struct source_coverage {
  static constexpr std::size_t named_max = 5;
  static constexpr std::size_t late_hosts_max = 3;

  struct holder {
    std::string host;
    std::uint64_t lines = 0;         // Lines read but not yet delivered, as last reported.
    std::optional<wall_time> until;  // All earlier lines were delivered. Unset if unknown.
    bool silent = false;             // If true, the agent has not reported recently.
    friend bool operator==(const holder&, const holder&) = default;
  };
  std::uint64_t hosts = 0;         // The number of queried hosts that have an agent.
  std::uint64_t complete = 0;      // The number of hosts that delivered all lines before `until`.
  std::optional<wall_time> until;  // Unset if `complete` is 0.
  // True if `until` reaches the query's end, so the `complete` hosts will send no more matches.
  bool to_the_end = false;
  bool late = false;            // True if `until` is well before both the query's end and now.
  std::vector<holder> holding;  // The other hosts, sorted with the longest delay first.
  std::uint64_t more = 0;       // The number of hosts omitted from `holding`.
  // If `late` is set, these are the `complete` hosts that cause it, with the longest delay first.
  std::vector<std::string> late_hosts = {};

  // Returns true if a host is known to be behind. A host whose progress is unknown does not count.
  bool lags() const {
    return late || std::any_of(holding.begin(), holding.end(), [](const holder& h) {
             return h.until || (h.silent && h.lines > 0);
           });
  }
  friend bool operator==(const source_coverage&, const source_coverage&) = default;
};

}  // namespace oklog
