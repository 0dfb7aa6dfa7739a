// An agent sends the entries of its loss log to an ingester, so that the cluster's status shows
// them. The message is a line with a size, followed by that many bytes of JSON:
//
//   LOSSES 212
//   {"agent":"web7-x2f","host":"web7","topic":"web","losses":[{"code":"spool_full",...}]}
//
// Only ingesters that send losses=1 in their welcome support it. Unknown members are ignored.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/loss/entry.h"

namespace oklog::session {

inline constexpr std::size_t losses_bytes_max = std::size_t{256} * 1024;
inline constexpr std::size_t losses_max = 300;

struct losses {
  std::string agent;  // An ID that differs from those of other agents on the same machine.
  std::string host;
  std::string topic;                 // The agent's topic if it has only one, or else empty.
  std::vector<loss::entry> entries;  // Their times are on the ingesters' clock.
};

// Returns the whole message. It omits the last entries if they would exceed the limits.
std::string format(const losses& l);
// Parses the JSON of a message, and skips invalid entries. Fails with errc::invalid.
result<losses> parse_losses(std::string_view text);

}  // namespace oklog::session
