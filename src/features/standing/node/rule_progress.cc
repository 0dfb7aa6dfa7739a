#include "features/standing/node/rule_progress.h"

#include <algorithm>
#include <set>
#include <utility>

#include "features/standing/node/window_counts.h"
#include "features/standing/only_topic.h"
#include "oklog/base/backoff.h"
#include "oklog/loss/report.h"

namespace oklog::node {
namespace {

// A line that arrives during an interruption is found if it is at most this much older than that.
constexpr duration missed_lines_look_back = std::chrono::hours(1);
// The check waits this long, so that the rule has evaluated the lines that it has caught up on.
constexpr duration interruption_checked_after = std::chrono::seconds(2);
// Once the job is running, it also waits for the journal of a node that may have stood in for it.
constexpr duration later_interruption_checked_after = std::chrono::seconds(20);
constexpr duration check_retry_max = std::chrono::minutes(1);
// If the lines cannot be counted for this long, the period is reported without a count.
constexpr duration check_tried_for = std::chrono::minutes(10);
constexpr duration matches_saved_every = std::chrono::seconds(15);
constexpr duration progress_saved_every_min = std::chrono::seconds(5);
constexpr duration progress_saved_every_max = std::chrono::minutes(10);
// A job that is restarted after a step of the clock is interrupted for less than this.
constexpr duration clock_step_restart_max = std::chrono::seconds(30);
// The saved progress of a rule that was not interrupted lags by less than this when it is paused.
constexpr duration progress_lag_max = std::chrono::seconds(15);
// An older period can only come from merged state, unless the rule was interrupted at that time.
constexpr duration unfired_period_age_max = std::chrono::hours(1);
constexpr duration missed_period_shown_for = std::chrono::days(7);
constexpr duration interruption_shown_for = std::chrono::days(1);
// A shorter interruption, such as that for a change of the rule, is not shown.
constexpr duration interruption_shown_from = std::chrono::seconds(2);

std::int64_t in_milliseconds(duration d) {
  return d / std::chrono::milliseconds(1);
}

// Returns how long ago a line may have been written for the rule to evaluate it after a restart.
duration reach_of(const standing::alert_rule& rule) {
  return rule.of_shapes() ? rule.new_within : rule.counted_age();
}

}  // namespace

rule_progress::rule_progress(env::environment env, std::string name,
                             const standing::alert_rule& rule)
    : env_(env),
      name_(std::move(name)),
      rule_(rule),
      lists_matches_(rule.more_than && !rule.of_calc()) {}

void rule_progress::load(const standing::alert_state& saved) {
  missed_.merge(saved.missed);
  const std::int64_t own_start = progress_.started_ms;
  progress_.merge(saved.progress);
  // This job may have started from nothing because every node with the rule's state was down.
  const std::int64_t earlier_end = std::max(saved.progress.complete_ms, resumed_ms_);
  if (!is_started_ || saved.progress.started_ms == 0 || earlier_end >= own_start) return;
  unchecked_ = {std::min(earlier_end, unchecked_ ? unchecked_->begin : earlier_end), now()};
}

void rule_progress::start(std::int64_t restored_ms, range last_pause, duration clock_step) {
  const std::int64_t at = now();
  const std::int64_t stopped_for = at - in_milliseconds(clock_step) - progress_.complete_ms;
  const bool only_clock_moved =
      clock_step != duration::zero() && stopped_for < in_milliseconds(clock_step_restart_max);
  if (progress_.started_ms == 0) progress_.started_ms = progress_.complete_ms = at;
  // Setting the clock back must not shorten an interruption that is in progress.
  if (only_clock_moved || clock_step < duration::zero()) {
    progress_.complete_ms = at - std::max<std::int64_t>(stopped_for, 0);
  }
  // A rule can be paused during an interruption, which it then has had no chance to check.
  const range skipped{std::max({progress_.complete_ms - in_milliseconds(rule_.delay),
                                progress_.started_ms, restored_ms}),
                      std::min(last_pause.begin, at) - in_milliseconds(reach_of(rule_))};
  if (skipped.end - skipped.begin > in_milliseconds(progress_lag_max)) {
    missed_before_pause_ = skipped;
  }
  resumed_ms_ = std::min(std::max(restored_ms, last_pause.end), at);
  // These times lie in the future if the clock has been set back.
  progress_.started_ms = std::min(progress_.started_ms, at);
  progress_.complete_ms = std::clamp(progress_.complete_ms, resumed_ms_, at);
  progress_.forget_matches_to(resumed_ms_);
  evaluated_progress_ = progress_;
  is_started_ = true;
}

std::int64_t rule_progress::listed_after() const {
  if (!lists_matches_) return INT64_MAX;
  return std::max(progress_.started_ms, progress_.listed_after_ms);
}

void rule_progress::note_match(const ulid& id) {
  if (std::cmp_greater(id.ms(), listed_after())) progress_.add_match(id);
}

void rule_progress::note_old_match(const ulid& id) {
  const bool is_unseen = std::cmp_greater(id.ms(), listed_after()) &&
                         !std::ranges::binary_search(progress_.matches, id);
  if (is_unseen) note_interrupted();
}

void rule_progress::note_tally(std::uint64_t newest_ms) {
  if (std::cmp_less_equal(newest_ms, listed_after())) return;
  progress_.forget_matches_to(static_cast<std::int64_t>(newest_ms));
}

// While the rule catches up, it finds periods again that were evaluated before the interruption.
void rule_progress::note_evaluated(const standing::time_range_set& unfired) {
  has_new_matches_ = has_new_matches_ || evaluated_progress_.matches != progress_.matches ||
                     evaluated_progress_.listed_after_ms != progress_.listed_after_ms;
  evaluated_progress_ = progress_;
  const bool is_catching_up = is_interrupted_ || unchecked_ || env_.clock.boot() > next_note_due_;
  for (const range& period : unfired.all()) {
    const duration margin = is_catching_up ? rule_.delay : rule_.delay + unfired_period_age_max;
    const bool was_evaluated = period.end <= progress_.complete_ms - in_milliseconds(margin);
    const bool is_new = period.begin > std::max(progress_.started_ms, resumed_ms_) &&
                        period.end > unfired_reported_to_ms_;
    if (is_new && !was_evaluated) unfired_.add(period);
  }
}

void rule_progress::note_complete(duration interval) {
  const boot_time at = env_.clock.boot();
  // A process that was frozen or overloaded gets no other sign of its interruption.
  if (std::exchange(is_interrupted_, false) || at > next_note_due_) {
    unchecked_ = {unchecked_ ? unchecked_->begin : progress_.complete_ms, now()};
    const bool is_shown =
        unchecked_->end - unchecked_->begin >= in_milliseconds(interruption_shown_from);
    if (is_shown && unchecked_->begin > progress_.started_ms) interruption_ = unchecked_;
  }
  next_note_due_ = at + interval;
  // The saved time stays behind an unchecked interruption, so that another job would check it.
  if (!unchecked_) progress_.complete_ms = now();
}

env::awaitable<void> rule_progress::run(const feed_setup& with,
                                        const standing::working_hours& hours,
                                        std::function<std::int64_t()> learns_to) {
  hours_ = &hours;
  if (missed_before_pause_) {
    report(*missed_before_pause_, 0);
    with.changed.notify();
  }
  backoff retry(interruption_checked_after, check_retry_max);
  duration pause = interruption_checked_after;
  duration check_delay = interruption_checked_after;
  while (true) {
    co_await env_.loop.sleep(pause);
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return;
    pause = interruption_checked_after;
    const standing::time_range_set unfired = std::exchange(unfired_, {});
    for (const range& period : unfired.all()) {
      report(period, 0);
      unfired_reported_to_ms_ = period.end;
      with.changed.notify();
    }
    if (!unchecked_ || now() - unchecked_->end < in_milliseconds(check_delay)) continue;
    const range interruption = *unchecked_;
    const result<> checked = co_await check(with, interruption, learns_to());
    if (!checked && checked.error().code == errc::cancelled) co_return;
    if (!checked && now() - interruption.end < in_milliseconds(check_tried_for)) {
      pause = retry.next();
      continue;
    }
    if (!checked) report(interruption, 0);
    retry.reset();
    check_delay = later_interruption_checked_after;
    if (unchecked_ == interruption) unchecked_.reset();
    if (unchecked_ && unchecked_->begin == interruption.begin) unchecked_->begin = interruption.end;
    progress_.complete_ms = std::max(progress_.complete_ms, interruption.end);
    with.changed.notify();
  }
}

// Counts the matches in (begin, end] that are not listed as seen.
env::awaitable<result<rule_progress::unseen_count>> rule_progress::count_unseen(
    const feed_setup& with, range lines) {
  if (lines.begin >= lines.end) co_return unseen_count{};
  const std::vector<ulid> listed_before = progress_.matches;
  CO_TRY_LET(window_counts counted, co_await count_total(with, rule_, lines.begin + 1, lines.end));
  // Late matches may have been added to the list meanwhile, and may have displaced others.
  std::set<ulid> listed(listed_before.begin(), listed_before.end());
  listed.insert(progress_.matches.begin(), progress_.matches.end());
  std::erase_if(listed, [lines](const ulid& id) {
    return std::cmp_less_equal(id.ms(), lines.begin) || std::cmp_greater(id.ms(), lines.end);
  });
  const std::uint64_t total = counted.lines[""];
  const std::uint64_t seen = std::min<std::uint64_t>(total, listed.size());
  unseen_count unseen{total - seen, counted.covered.may_lack_lines()};
  if (counted.covered.since) unseen.expired_before_ms = unix_ms(*counted.covered.since);
  if (seen == 0 || std::cmp_equal(listed.rbegin()->ms(), lines.end)) co_return unseen;
  // Listed matches may have expired or been erased since, and must not cancel out later ones.
  const auto newest = static_cast<std::int64_t>(listed.rbegin()->ms());
  CO_TRY_LET(window_counts later, co_await count_total(with, rule_, newest + 1, lines.end));
  const auto is_later = [&](const ulid& id) {
    return std::cmp_greater(id.ms(), newest) && std::cmp_less_equal(id.ms(), lines.end);
  };
  if (std::ranges::none_of(progress_.matches, is_later)) {
    unseen.lines = std::max(unseen.lines, later.lines[""]);
  }
  co_return unseen;
}

env::awaitable<result<>> rule_progress::check(const feed_setup& with, range interruption,
                                              std::int64_t learns_to) {
  const std::int64_t delay_ms = rule_.of_shapes() ? 0 : in_milliseconds(rule_.delay);
  const std::int64_t earliest = std::max(progress_.started_ms, resumed_ms_);
  range skipped{std::max(interruption.begin - delay_ms, earliest),
                interruption.end - in_milliseconds(reach_of(rule_))};
  // A rule that has to learn its patterns again does not catch up on the lines that it learns from.
  // This is expected if the rule is new or has just been resumed.
  if (interruption.begin > earliest || skipped.begin < skipped.end) {
    skipped.end = std::max(skipped.end, std::min(learns_to, interruption.end));
  }
  // These rules can miss an incident in a period without any lines.
  if (rule_.of_silence() || rule_.of_shapes() || !rule_.calc.below.empty()) {
    if (skipped.begin < skipped.end) report(skipped, 0);
    co_return result<>{};
  }
  const bool is_exact = listed_after() <= skipped.begin;
  const std::int64_t look_back = interruption.begin - in_milliseconds(missed_lines_look_back);
  const range searched{std::min(skipped.begin, std::max(listed_after(), look_back)), skipped.end};
  CO_TRY_LET(const unseen_count unseen, co_await count_unseen(with, searched));
  if (unseen.lines == 0 && unseen.is_partial) {
    co_return fail(errc::unavailable, "the count is partial");
  }
  if (unseen.lines == 0) {
    const range expired{skipped.begin, std::min(skipped.end, unseen.expired_before_ms)};
    if (expired.begin < expired.end) report(expired, 0);
    co_return result<>{};
  }
  unseen_count in_skipped = unseen;
  if (searched != skipped) {
    CO_TRY_LET(in_skipped, co_await count_unseen(with, skipped));
  }
  const bool is_within_skipped = !unseen.is_partial && in_skipped.lines >= unseen.lines;
  report(is_within_skipped ? skipped : searched, is_exact && !unseen.is_partial ? unseen.lines : 0);
  progress_.forget_matches_to(searched.end);
  co_return result<>{};
}

void rule_progress::report(range period, std::uint64_t lines) {
  const standing::hours_stretch hours = hours_->stretch_at(period.begin);
  if (!hours.open && hours.end >= period.end + in_milliseconds(reach_of(rule_))) return;
  const wall_time from = std::chrono::floor<std::chrono::seconds>(from_unix_ms(period.begin));
  const wall_time to = std::chrono::ceil<std::chrono::seconds>(from_unix_ms(period.end));
  if (now() - missed_.found_ms >= in_milliseconds(interruption_shown_for)) {
    missed_ = {.from_ms = unix_ms(from)};
  }
  missed_ = {std::max(now(), missed_.found_ms + 1), std::min(missed_.from_ms, unix_ms(from)),
             std::max(missed_.to_ms, unix_ms(to))};
  has_new_report_ = true;
  loss::report(env_, "alert_period_missed",
               {.subject = name_,
                .lines = lines,
                .topic = standing::only_topic(rule_.question),
                .from = from,
                .to = to,
                .values = {{"from", format_rfc3339(from)}, {"to", format_rfc3339(to)}}});
}

// The list of matches makes the check exact even if the saved time is old. Without the list, an old
// time would make a short interruption look longer than the rule's window.
void rule_progress::add_changes(standing::alert_state& changes, bool is_last) {
  if (!is_started_) return;
  duration interval =
      std::clamp(reach_of(rule_) / 4, progress_saved_every_min, progress_saved_every_max);
  if (lists_matches_) interval = has_new_matches_ ? matches_saved_every : progress_saved_every_max;
  const bool is_due = !saved_at_ || env_.clock.boot() - *saved_at_ >= interval;
  if (!is_due && !is_last && !has_new_report_ && changes == standing::alert_state()) return;
  saved_at_ = env_.clock.boot();
  has_new_matches_ = has_new_report_ = false;
  add_everything(changes);
}

void rule_progress::add_everything(standing::alert_state& state) const {
  state.progress.merge(lists_matches_ ? evaluated_progress_ : progress_);
  state.missed.merge(missed_);
}

void rule_progress::describe(api::standing_status& status) const {
  if (now() - missed_.found_ms < in_milliseconds(missed_period_shown_for)) {
    status.missed = {from_unix_ms(missed_.from_ms), from_unix_ms(missed_.to_ms)};
  }
  if (interruption_ && now() - interruption_->end < in_milliseconds(interruption_shown_for)) {
    status.interrupted = {from_unix_ms(interruption_->begin), from_unix_ms(interruption_->end)};
  }
}

}  // namespace oklog::node
