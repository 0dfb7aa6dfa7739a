#include "features/standing/node/late_record.h"

#include <algorithm>
#include <utility>

#include "features/standing/only_topic.h"
#include "node/ingest/live.h"
#include "oklog/loss/report.h"

namespace oklog::node {
namespace {

constexpr duration late_total_saved_every = std::chrono::seconds(30);
// The total starts again from zero after this long without a late line.
constexpr duration late_total_kept_for = std::chrono::days(7);
constexpr duration unchecked_shown_for = std::chrono::days(1);

}  // namespace

api::late_request late_request_for(const standing::alert_rule& rule) {
  // A timestamp that was rounded down to the minute may still count (see alert_evaluator::add()).
  const duration rounded_age = rule.delay + std::chrono::minutes(1);
  return {.age_max = std::max({rule.counted_age(), rounded_age, live_age_max})};
}

late_record::late_record(env::environment env, std::string name, const standing::alert_rule& rule)
    : env_(env), name_(std::move(name)), rule_(rule), topic_(standing::only_topic(rule.question)) {}

// The total no longer matters once the rule has been changed so that it would count those lines.
bool late_record::is_relevant() const {
  return std::chrono::milliseconds(total_.age_ms) >= rule_.counted_age() &&
         env_.clock.now() - from_unix_ms(total_.arrived_ms) < late_total_kept_for;
}

void late_record::add(const api::late_tally& tally) {
  if (tally.unchecked_ms != 0) unchecked_at_ = env_.clock.boot();
  if (tally.lines == 0) return;
  const std::int64_t now = unix_ms(env_.clock.now());
  const auto oldest = static_cast<std::int64_t>(tally.oldest_ms);
  const auto newest = static_cast<std::int64_t>(tally.newest_ms);
  if (!is_relevant()) total_ = {.oldest_ms = oldest};
  total_.arrived_ms = std::max(total_.arrived_ms, now);
  total_.lines += tally.lines;
  // The ingester's clock may be ahead, so that the lines seem younger to this node.
  const std::int64_t limit_ms = rule_.counted_age() / std::chrono::milliseconds(1);
  total_.age_ms = std::max({total_.age_ms, now - oldest, limit_ms});
  total_.oldest_ms = std::min(total_.oldest_ms, oldest);
  total_.newest_ms = std::max(total_.newest_ms, newest);
  changed_ = true;
  loss::event ignored{.subject = name_,
                      .lines = tally.lines,
                      .topic = topic_,
                      .from = from_unix_ms(oldest),
                      .to = from_unix_ms(newest)};
  if (rule_.of_shapes()) {
    loss::report(env_, "pattern_lines_late", std::move(ignored));
  } else {
    loss::report(env_, "alert_lines_late", std::move(ignored));
  }
}

standing::late_total late_record::take_changes(bool is_last) {
  if (!changed_ || (!is_last && env_.clock.boot() < next_save_)) return {};
  changed_ = false;
  next_save_ = env_.clock.boot() + late_total_saved_every;
  return total_;
}

void late_record::describe(api::standing_status& status) const {
  status.late_unchecked = unchecked_at_ && env_.clock.boot() - *unchecked_at_ < unchecked_shown_for;
  if (!is_relevant()) return;
  status.late = api::late_status{.lines = total_.lines,
                                 .age = std::chrono::milliseconds(total_.age_ms),
                                 .from = from_unix_ms(total_.oldest_ms),
                                 .to = from_unix_ms(total_.newest_ms),
                                 .arrived = from_unix_ms(total_.arrived_ms)};
}

}  // namespace oklog::node
