// An agent sends this report about its undelivered lines every second, so that query results can
// show the time up to which they are complete:
//
//   HELD agent=web7-x2f host=web7 at=1795204800000 until=1795204799100 lines=12 topics=web,api
//
// Only ingesters that send held=1 in their welcome support it. Unknown names are ignored.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"

namespace oklog::session {

inline constexpr std::size_t agent_id_bytes_max = 256;
// If an agent has more topics than this, its report sets `any_topic`.
inline constexpr std::size_t held_topics_max = 64;

struct holdings {
  std::string agent;                // The agent's ID, which survives restarts.
  std::string host;                 // The host label of its local sources. May be empty.
  std::uint64_t at_ms = 0;          // The report's Unix time, by the ingesters' clock.
  std::uint64_t until_ms = 0;       // All earlier lines are acknowledged. 0 if unknown.
  std::uint64_t lines = 0;          // Lines that were read but are not yet acknowledged.
  std::vector<std::string> topics;  // The topics that the agent has sent to, sorted.
  bool any_topic = false;           // True if `topics` is incomplete.
  bool leaving = false;             // True if the agent is exiting and has no lines left.
  std::uint64_t spool = 0;          // A hash of the spool's path, or 0 if it holds no positions.
  std::uint64_t new_spool_ms = 0;   // The time of this run's start, if the spool was empty then.

  // Merges two reports. Progress never moves backwards, and the later report supplies the agent's
  // details. REQUIRES: both reports are from the same agent.
  void add(const holdings& other);
  void add_topic(std::string_view topic);
};

// Returns the report with a trailing newline. The result fits within `line_bytes_max`.
std::string format(const holdings& h);
// Parses a line without its newline. Fails with errc::invalid.
result<holdings> parse_holdings(std::string_view line);

}  // namespace oklog::session
