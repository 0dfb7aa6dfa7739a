#include "cmd/oklog/query/stream_status.h"

#include "cmd/oklog/coverage_print.h"
#include "cmd/oklog/flags.h"

namespace oklog::cmd {

// The sentences contain times, which change, so only a growing number of them is reported.
bool stream_status::take(std::string_view line) {
  if (!line.empty() && (line.front() != '{' || line.starts_with("{\"ulid\""))) return false;
  const auto now = parse_summary(line);
  if (!now) return true;
  say_given_up(verb_.c_str(), now->covered);
  const std::vector<std::string> missing = gap_sentences(now->covered.missing);
  if (now->covered.state != coverage_state::partial) {
    say_whole();
  } else if (missing.size() > missing_) {
    (void)say(verb_.c_str(), listed("lines may be missing from this point on", missing), exit_done);
    missing_ = missing.size();
  }
  return true;
}

void stream_status::begin(const coverage& head) {
  if (head.state != coverage_state::partial) say_whole();
}

void stream_status::say_whole() {
  if (missing_ > 0) (void)say(verb_.c_str(), "all ingesters are reachable again", exit_done);
  missing_ = 0;
}

}  // namespace oklog::cmd
