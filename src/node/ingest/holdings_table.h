// Stores each agent's latest backlog report (see session/holdings.h), whether it was sent to this
// ingester or another. An old report is outdated but never wrong, so reports about one agent can be
// merged regardless of which node received them. Use only on the event loop thread.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "oklog/base/time.h"
#include "oklog/base/ulid.h"
#include "oklog/session/holdings.h"

namespace oklog::node {

struct received_backlog {
  session::holdings said;
  ulid by;            // The ingester that the agent last reported to.
  boot_time heard{};  // The time of the last report.
};

class holdings_table {
 public:
  static constexpr std::size_t agents_max = 16'384;  // The longest-silent agent is evicted first.
  static constexpr duration kept_for = std::chrono::hours(24);
  // An agent that shut down cleanly is kept for this long, so that every node learns of it.
  static constexpr duration leaving_kept_for = std::chrono::hours(1);

  void hear(received_backlog one);
  void forget_silent(boot_time now);
  const std::map<std::string, received_backlog, std::less<>>& all() const { return agents_; }

 private:
  std::map<std::string, received_backlog, std::less<>> agents_;  // Keyed by agent ID.
};

// Formats a line for other nodes with the ingester's ID, the report's age in ms, and the report.
std::string format(const received_backlog& one, boot_time now);
// Parses a line from format(), without its newline. Fails with `invalid` if it is malformed.
result<received_backlog> parse_heard_holdings(std::string_view line, boot_time now);

}  // namespace oklog::node
