#include "input/file/file_order.h"

#include <algorithm>

namespace oklog::input {

bool log_order::may_overtake(const followed_file& older, const followed_file& f) const {
  // Two files that are being written at the same time do not continue each other.
  if (older.grown != older.found && older.grown - f.filled >= gone_wait) return true;
  // New lines wait only a limited time for an older backlog file, unless it is rate-limited.
  const bool is_new = !f.in_backlog() || (!f.rotated() && f.left() <= sink::add_bytes_max);
  return older.in_backlog() && is_new && !rate_limited && now - f.filled >= quiet_wait;
}

bool log_order::may_go_on_in(const followed_file& older, const followed_file& f) const {
  if (f.state->was_read() || f.busy || f.lent) return false;
  // A rotated file may turn out to have a format in the same read that reaches its end.
  const bool may_have_format = older.log_formats[0] ||
                               older.state->log_formats[0].saved().name_hash != 0 ||
                               (older.opening && older.news && !older.state->was_read());
  const bool joins_lines =
      older.active && (multiline || older.from_container() || (joins_by_format && may_have_format));
  if (!joins_lines || older.passed_over || !older.trouble.empty()) return false;
  // Wait, because a copy of the missing file may still appear.
  if (older.gone && !older.opened) return !older.looked_for;
  return !may_overtake(older, f) && (older.news || (older.left() > 0 && older.tried == 0));
}

bool log_order::must_wait(const followed_file& f) const {
  if (f.lent) return true;
  if (f.state->was_read()) return false;
  if (held && now - f.filled < quiet_wait) return true;
  const std::vector<followed_file*>& log = table.log_of(f);
  const auto own = std::ranges::find(log, &f);
  if (own == log.begin() || own == log.end()) return false;
  const auto has_unread_lines = [&](const followed_file* older) {
    if (older->awaits_scan) return older->active;
    return may_go_on_in(*older, f) ||
           (older->news && older->trouble.empty() && !may_overtake(*older, f));
  };
  return std::any_of(log.begin(), own, has_unread_lines);
}

std::uint64_t log_order::last_timestamp_before(const followed_file& f) const {
  std::uint64_t last = 0;
  for (const followed_file* older : table.all_of_log(f)) {
    // The live file counts as newer even if it was read first.
    const bool is_older = older != &f && (older->rotated() || older->gone);
    if (is_older && !older->from_container()) last = std::max(last, older->state->dates.last);
  }
  return last;
}

duration last_line_wait(const followed_file& f) {
  if (f.gone) return gone_wait;
  return f.rotated() || f.tried < 2 ? quiet_wait : written_wait;
}

}  // namespace oklog::input
