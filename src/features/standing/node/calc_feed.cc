#include "features/standing/node/calc_feed.h"

#include <algorithm>
#include <utility>

#include "features/standing/node/alert_feed.h"
#include "features/standing/node/window_counts.h"
#include "oklog/api/saved_question.h"
#include "oklog/base/backoff.h"
#include "oklog/base/percent.h"
#include "oklog/env/repeat.h"
#include "oklog/env/task_group.h"

namespace oklog::node {
namespace {

constexpr int calcs_in_window = 10;
constexpr duration calc_pause_min = std::chrono::seconds(1);
constexpr duration calc_pause_max = std::chrono::minutes(10);
constexpr duration calc_retry_max = std::chrono::seconds(30);

std::string url_of_calc(const std::string& node, const standing::alert_rule& rule, wall_time end) {
  const auto ms = [](wall_time t) {
    return static_cast<std::uint64_t>(std::max<std::int64_t>(0, unix_ms(t)));
  };
  std::string url = node + "/store/calc?calc=" + percent_encode(rule.calc.requested_functions()) +
                    "&from=" + format(ulid::lowest(ms(end - rule.over) + 1)) +
                    "&to=" + format(ulid::highest(ms(end)));
  if (!rule.by.empty()) {
    url +=
        "&by=" + percent_encode(rule.by) + "&limit=" + std::to_string(standing::alerts_firing_max);
    if (rule.calc.min_lines) url += "&min_lines=" + std::to_string(*rule.calc.min_lines);
  }
  return url + "&" + api::with_label_rules(rule.question);
}

// Returns the age from which a match may leave the window before the next regular query. This is
// at least half of the window, so that the stream does not carry the matches that arrive on time.
duration calc_edge_age(const standing::alert_rule& rule) {
  const duration pause = std::clamp(rule.over / calcs_in_window, calc_pause_min, calc_pause_max);
  return rule.counted_age() - std::min<duration>(2 * pause, rule.over / 2);
}

}  // namespace

env::awaitable<void> calc_feed::follow() {
  backoff retry(calc_pause_min, calc_retry_max);
  for (;;) {
    (void)co_await follow_once();  // The rule's queries report any failure to reach the cluster.
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return;
    co_await env_.loop.sleep(retry.next());
  }
}

env::awaitable<result<>> calc_feed::follow_once() {
  CO_TRY_LET(query q, api::parse_saved_query(evaluator_.rule().question));
  q.from = ulid::lowest(static_cast<std::uint64_t>(unix_ms(env_.clock.now())));
  q.from_given = false;
  api::late_request late = late_request_for(evaluator_.rule());
  late.age_min = calc_edge_age(evaluator_.rule());
  const rule_source::taker taker = [this](const rule_chunk& piece) { return hear(piece); };
  co_return co_await with_.lines.follow(std::move(q), late, taker);
}

env::awaitable<result<>> calc_feed::hear(const rule_chunk& piece) {
  api::late_tally too_old = piece.too_old;
  if (piece.records) {
    const standing::alert_rule& rule = evaluator_.rule();
    const wall_time now = env_.clock.now();
    piece.records->for_each([&](const record_view& r) {
      const wall_time written = from_unix_ms(static_cast<std::int64_t>(r.id.ms()));
      if (with_.ignored.contains(r.text)) return;
      if (now - written >= rule.counted_age()) return too_old.add_line(r.id.ms());
      const wall_time end = written + rule.over - std::chrono::milliseconds(1);
      late_window_end_ = std::min(late_window_end_.value_or(end), end);
    });
  }
  with_.late.add(too_old);
  co_return result<>{};
}

env::awaitable<void> calc_feed::run_evaluation() {
  return env::every(env_.loop, calc_pause_min, [this] { return evaluate(); });
}

env::awaitable<void> calc_feed::evaluate() {
  if (env_.clock.boot() >= ask_at_) {
    const standing::alert_rule& rule = evaluator_.rule();
    const result<> done = co_await judge_windows();
    judged_ = static_cast<bool>(done);
    if (!done) {
      trouble_ = "cannot evaluate " + rule.calc.function + ": " + done.error().what;
      with_.sight.note_failure(trouble_);
      with_.progress.note_interrupted();
    }
    const duration longest = judged_ ? calc_pause_max : calc_retry_max;
    duration pause = std::min(rule.over / calcs_in_window, longest);
    const wall_time now = env_.clock.now();
    const standing::hours_stretch period = evaluator_.hours().stretch_at(unix_ms(now));
    if (!period.open) pause = std::min<duration>(pause, from_unix_ms(period.end) - now);
    ask_at_ = env_.clock.boot() + pause;
  }
  if (judged_) with_.sight.note_nothing_missed();
  if (!with_.steps.any()) evaluator_.review_notices(unix_ms(env_.clock.now()));
  with_.changed.notify();
}

// If a late match has already left the current window, the last window that includes it comes
// first (rule K48).
env::awaitable<result<>> calc_feed::judge_windows() {
  const wall_time end = env_.clock.now() - evaluator_.rule().delay;
  const std::optional<wall_time> late_end = std::exchange(late_window_end_, std::nullopt);
  if (late_end && judged_to_ < *late_end && *late_end < end) {
    CO_TRY(co_await judge_window(*late_end));
  }
  co_return co_await judge_window(end);
}

// An "above" rule fires on a partial result and says so, because alerts matter most during an
// outage (rule A3). Missing lines would make a "below" rule fire in every outage, so it returns an
// error.
env::awaitable<result<>> calc_feed::judge_window(wall_time end) {
  const standing::alert_rule& rule = evaluator_.rule();
  const std::string url = url_of_calc(with_.node, with_.ignored.excluded_from(rule), end);
  CO_TRY_LET(const std::string answer, co_await ask_in_turn(with_, url, rule.over));
  CO_TRY_LET(const standing::calc_verdict verdict, standing::judge_calc(rule.calc, answer));
  if (!verdict.missing.empty() && rule.calc.above.empty()) {
    co_return fail(errc::unavailable, verdict.missing);
  }
  trouble_ = verdict.missing;
  too_few_lines_ = verdict.too_few_lines;
  if (verdict.lacks_fields) {
    trouble_ = "no recent matching line has the fields required for " + rule.calc.function;
    if (!rule.by.empty()) trouble_ += " by " + rule.by;
  }
  if (with_.steps.any()) co_return result<>{};
  judged_to_ = end;
  if (verdict.gaps.empty()) {
    with_.progress.note_complete(rule.over);
  } else {
    with_.progress.note_interrupted();
  }
  evaluator_.take_verdict(verdict, unix_ms(end), unix_ms(env_.clock.now()));
  co_return result<>{};
}

void calc_feed::describe(api::standing_status& status) const {
  if (status.error.empty()) status.error = trouble_;
  status.too_few_lines = judged_ && too_few_lines_;
  for (const standing::alert_key& about : evaluator_.lately()) {
    status.alerts.push_back(status_of_alert(evaluator_, about, unix_ms(env_.clock.now())));
  }
}

}  // namespace oklog::node
