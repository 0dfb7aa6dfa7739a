#include "features/standing/node/position_search.h"

#include <algorithm>
#include <utility>

#include "features/standing/node/matches.h"
#include "oklog/base/invariant.h"
#include "oklog/base/window.h"

namespace oklog::node {
namespace {

constexpr duration position_wait = std::chrono::minutes(10);
constexpr std::uint64_t position_wait_ms = 600'000;
// Lines are recent if they are at most this much older than the start of the search.
constexpr std::uint64_t recent_lines_ms = 300'000;
// A position is written to two stores. If only one store is absent and no other store has a
// position for an output that is this young, the output has therefore not run yet.
constexpr std::uint64_t new_output_ms = 60'000;
constexpr std::size_t position_replicas = 2;

std::uint64_t clock_ms(const env::clock& clock) {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(0, unix_ms(clock.now())));
}

// An output that was added in the paused state starts when it is first resumed.
std::uint64_t first_start_ms(const std::vector<document::edition>& versions) {
  const ulid born = versions.front().born;
  bool is_complete = false;
  for (std::size_t i = versions.size(); i-- > 0;) {
    const document::edition& version = versions[i];
    is_complete = is_complete || version.at.id == born;
    if (is_complete && !document::is_paused(version.text)) return version.written_ms;
  }
  return born.ms();
}

}  // namespace

position_holders find_position_holders(const std::vector<document::edition>& versions,
                                       const cluster::roster& roster, const membership& members,
                                       const env::clock& clock, boot_time node_start) {
  position_holders holders;
  if (versions.empty()) return holders;
  holders.start_ms = first_start_ms(versions);
  const boot_time start =
      clock.boot() - (clock.now() - from_unix_ms(static_cast<std::int64_t>(holders.start_ms)));
  for (const auto& [id, entry] : roster.stores()) {
    const cluster::member* const member = members.find(id);
    const bool is_up = member != nullptr && in_service(*member);
    const bool was_always_down = !is_up && (member != nullptr ? member->since : node_start) < start;
    const bool lacks_journals = is_up && cluster::documents_known_by(member->data) == 0;
    const bool retired = !is_up && !roster.counts(id);
    if (id == members.self().id || was_always_down || lacks_journals || (retired && entry.draining))
      continue;
    const auto loss = roster.retirements().find(id);
    const bool forgotten =
        loss != roster.retirements().end() && loss->second.loss_ms > holders.start_ms;
    holders.stores.push_back({id, retired, retired && forgotten});
  }
  return holders;
}

position_search::position_search(env::environment env, const state_journal& journal,
                                 std::function<position_holders()> holders)
    : env_(env),
      journal_(journal),
      holders_(std::move(holders)),
      began_(env.clock.boot()),
      recent_ms_(clock_ms(env.clock) - std::min(clock_ms(env.clock), recent_lines_ms)) {}

output_plan position_search::plan(const transfer_progress& progress) const {
  using enum output_plan::mode;
  const std::optional<standing::fallback_start> fallback = progress.sent().fallback();
  if (fallback && fallback->permanent) {
    // A store that was declared lost may still return with the position.
    const bool found = progress.sent().has_hours_before(fallback->ms / window_ms);
    return {normal, found ? 0 : fallback->ms};
  }
  const position_holders holders = holders_();
  std::size_t absent = 0;
  std::string down;
  for (const position_holders::store& store : holders.stores) {
    if (journal_.has_read(store.id) || (store.retired && !store.forgotten && !fallback)) continue;
    ++absent;
    if (!store.retired) down += (down.empty() ? "" : ", ") + format(store.id);
  }
  const std::uint64_t now = clock_ms(env_.clock);
  const bool may_wait = env_.clock.boot() - began_ < position_wait;
  const standing::backlog backlog = progress.sent().last_backlog();
  // Older versions saved only the IDs, and no backlog.
  if (backlog != standing::no_backlog || (!fallback && progress.size() > 0)) {
    // The position may be outdated. It is used after a while, unless the output would then repeat
    // the lines from before its start.
    const bool is_early = (backlog[0] + 1ULL) * window_ms + hour_late_ms <= holders.start_ms;
    if (absent < position_replicas || down.empty() || (!may_wait && !is_early)) return {};
    return {recent, recent_ms_, down};
  }
  const bool is_new = !fallback && now < holders.start_ms + new_output_ms;
  if (absent < (is_new ? position_replicas : 1)) return {};
  const std::uint64_t from_ms = fallback ? fallback->ms : recent_ms_;
  if (down.empty()) return {lost, from_ms};
  const bool waits = may_wait && now < from_ms + recent_lines_ms + position_wait_ms;
  return {waits ? waiting : recent, from_ms, down};
}

void position_search::adopt(const output_plan& plan, transfer_progress& progress, loss::event gap) {
  using enum output_plan::mode;
  INVARIANT(plan.state != waiting || !plan.absent_stores.empty(),
            "A5: an output waits for its position only while a store is down");
  REACHED_IF(plan.state == waiting, "an output waited for the store that has its position");
  REACHED_IF(plan.state == recent, "an output sent recent lines without its position");
  REACHED_IF(plan.state == lost, "an output's position was lost permanently");
  if (plan.state == lost || plan.state == waiting)
    progress.set_fallback({plan.from_ms, plan.state == lost});
  // A waiting output holds back all lines until the wait ends.
  const std::uint64_t to_ms =
      plan.from_ms + (plan.state == waiting ? recent_lines_ms + position_wait_ms : 0);
  gap.to = from_unix_ms(static_cast<std::int64_t>(to_ms));
  const bool has_gap = plan.state != normal && gap.from < gap.to;
  gap.values = {{"from", format_rfc3339(*gap.from)}, {"to", format_rfc3339(*gap.to)}};
  if (has_gap && plan.state == lost) loss::report(env_, "output_position_lost", gap);
  if (!has_gap || plan.state == lost) return missing_.end(gap.subject);
  gap.values.emplace("nodes", plan.absent_stores);
  missing_.begin(std::move(gap));
}

}  // namespace oklog::node
