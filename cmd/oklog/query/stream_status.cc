#include "cmd/oklog/query/stream_status.h"

#include <algorithm>
#include <utility>

#include "cmd/oklog/coverage_print.h"
#include "cmd/oklog/flags.h"

namespace oklog::cmd {
namespace {

// Most sentences contain times or counts that keep changing, so they cannot identify a gap. The
// exceptions are the gaps of the stream itself, which name no node.
std::string key_of_gap(const coverage_gap& gap) {
  if (gap.kind == gap_kind::node_failed && gap.node.empty()) return gap.text;
  return std::to_string(static_cast<int>(gap.kind)) + gap.node;
}

}  // namespace

bool stream_status::take(std::string_view line) {
  if (!line.empty() && (line.front() != '{' || line.starts_with("{\"ulid\""))) return false;
  const auto now = parse_summary(line);
  if (!now) return true;
  say_given_up(verb_.c_str(), now->covered);
  gap_start_.reset();
  if (now->covered.state == coverage_state::partial) {
    note_gaps(now->covered.missing);
  } else if (now->covered.may_lack_lines()) {
    note_gaps(now->covered.unreachable_ingesters());
  } else {
    say_whole();
  }
  return true;
}

void stream_status::note_gaps(const coverage_gaps& gaps) {
  std::multiset<std::string> keys;
  for (const coverage_gap& gap : gaps) {
    keys.insert(key_of_gap(gap));
    if (gap.kind != gap_kind::node_failed || gap.from_ms == 0) continue;
    const ulid from = ulid::lowest(std::min(gap.from_ms, ulid::ms_max));
    gap_start_ = std::min(gap_start_.value_or(from), from);
  }
  if (!std::ranges::includes(reported_, keys)) {
    (void)say(verb_.c_str(), listed("lines may be missing from this point on", gap_sentences(gaps)),
              exit_done);
  }
  reported_ = std::move(keys);
}

void stream_status::begin(const coverage& head, const ulid& from) {
  if (head.state != coverage_state::partial) return say_whole();
  gap_start_ = from;
}

std::optional<ulid> stream_status::take_gap_start() {
  return std::exchange(gap_start_, std::nullopt);
}

void stream_status::say_whole() {
  if (!reported_.empty()) (void)say(verb_.c_str(), "all ingesters are reachable again", exit_done);
  reported_.clear();
}

}  // namespace oklog::cmd
