#include "node/ingest/isolation_watch.h"

#include <algorithm>
#include <utility>

#include "node/ingest/shortage.h"
#include "oklog/base/invariant.h"
#include "oklog/env/repeat.h"

namespace oklog::node {
namespace {

// A store that has missed this many polls does not count as reachable.
constexpr int missed_polls_max = 5;

}  // namespace

void isolation_watch::note_received(const batch& lines) {
  if (lines.empty()) return;
  const wall_time first = from_unix_ms(static_cast<std::int64_t>(lines.min().ms()));
  const wall_time last = from_unix_ms(static_cast<std::int64_t>(lines.max().ms()));
  unreported_.lines += lines.records();
  unreported_.from = std::min(unreported_.from.value_or(first), first);
  unreported_.to = std::max(unreported_.to.value_or(last), last);
}

env::awaitable<void> isolation_watch::run() {
  return env::every(env_.loop, cluster::mark_asked_every, [this] { return check(); });
}

env::awaitable<void> isolation_watch::check() {
  const boot_time now = env_.clock.boot();
  std::erase_if(polls_, [now](const auto& poll) {
    return now - poll.second > missed_polls_max * cluster::mark_asked_every;
  });
  if (polls_.size() >= shortage_of(members_.all()).needed() || polls_.contains(ulid{})) {
    if (!is_isolated()) unreported_ = {};
    last_contact_ = now;
  } else if (!is_isolated()) {
    co_return;
  }
  // No query can have missed the lines if the other stores were stopped, or if there are none.
  const bool may_be_queried = std::ranges::any_of(members_.others(), [](const cluster::member& m) {
    return has_store(m.data.role) && m.state != cluster::state::left;
  });
  loss::event hidden = std::exchange(unreported_, {});
  REACHED_IF(hidden.lines > 0 && may_be_queried, "an ingester accepted lines while it was cut off");
  if (hidden.lines > 0 && may_be_queried) loss::report(env_, "lines_hidden", std::move(hidden));
}

}  // namespace oklog::node
