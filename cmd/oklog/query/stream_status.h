// Handles the control lines in a stream with summary=1, which are either empty keep-alives or
// updates to the stream's coverage. Changes in coverage are reported on stderr.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "oklog/base/ulid.h"
#include "oklog/http/client.h"
#include "oklog/query/coverage.h"

namespace oklog::cmd {

class stream_status {
 public:
  // `verb` is the name of the command, which is used in messages.
  explicit stream_status(std::string verb) : verb_(std::move(verb)) {}

  // Handles a control line and returns true. Returns false if the line is a log record.
  bool take(std::string_view line);
  // Sets the coverage from a new stream's headers. The missing nodes are named later, in the body.
  // `from` is the ID at which the stream starts.
  void begin(const coverage& head, const ulid& from);
  // Returns the ID from which the stream that has just ended may have left out lines, if any.
  std::optional<ulid> take_gap_start();

 private:
  void note_gaps(const coverage_gaps& gaps);
  void say_whole();

  std::string verb_;
  std::multiset<std::string> reported_;  // These keys identify the gaps that were last reported.
  std::optional<ulid> gap_start_;
};

// A node sends data at least every 5 s, so this much silence means it is frozen or unreachable.
inline constexpr duration stream_silence_max = std::chrono::seconds(15);

inline http::client_options stream_limits() {
  http::client_options limits;
  limits.head_wait = stream_silence_max;
  limits.body_gap = stream_silence_max;
  return limits;
}

// Returns a human-readable explanation of why a stream ended.
inline std::string stream_failure(const error& e) {
  if (e.code != errc::timeout) return e.what;
  return "the node has not responded for " + format_duration(stream_silence_max);
}

}  // namespace oklog::cmd
