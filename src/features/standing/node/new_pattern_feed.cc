#include "features/standing/node/new_pattern_feed.h"

#include <algorithm>
#include <vector>

#include "oklog/api/saved_question.h"
#include "oklog/base/backoff.h"
#include "oklog/env/repeat.h"
#include "oklog/env/task_group.h"
#include "oklog/query/other_reading.h"
#include "oklog/query/reading/earlier_rules.h"
#include "oklog/query/reading/multiline_entry.h"
#include "oklog/query/shape.h"

namespace oklog::node {
namespace {

constexpr duration shapes_evaluated_every = std::chrono::seconds(1);
// The saved position lags by this much, because most late lines arrive within ten minutes.
constexpr std::int64_t shapes_late_ms = 600'000;
constexpr std::int64_t shapes_trouble_shown_ms = 86'400'000;
// The searches for earlier entries may delay one batch of lines by at most this long.
constexpr duration earlier_entries_wait = std::chrono::seconds(30);

struct timed_pattern {
  std::int64_t at = 0;
  std::string shape;
  ulid line;
  std::string old_shape;
  bool is_corrected = false;
  bool is_multiline = false;
  bool is_reread = false;
};

// Returns true if version 4 of `field_rules` gave the line another level or client.
bool has_corrected_field(std::string_view text) {
  static const field_name client("text.client");
  thread_local field_reader reader;
  const auto read = [&] {
    const line_level level = reader.level(text);
    const field_values found = reader.find(client, {}, text);
    return std::pair(level, std::string(found.values.empty() ? "" : found.values.front()));
  };
  const auto [current, earlier] = added_formats::with_and_without(read, 4);
  return current != earlier;
}

// Returns true if version 5 of `field_rules` gave the entry another level or pattern.
bool is_reread_entry(std::string_view text) {
  thread_local field_reader reader;
  const auto read = [&] { return std::pair(reader.level(text), entry_heading_size(text)); };
  const auto [current, earlier] = added_formats::with_and_without(read, 5);
  return current != earlier;
}

std::vector<timed_pattern> shapes_of_records(const batch& records, bool with_old,
                                             bool with_corrections, standing::own_lines& ignored) {
  std::vector<timed_pattern> all;
  all.reserve(records.records());
  records.for_each([&](const record_view& r) {
    if (ignored.contains(r.text)) return;
    all.push_back({static_cast<std::int64_t>(r.id.ms()), shape_of(r.text), r.id,
                   with_old ? old_shape_of(r.text) : "",
                   with_corrections && has_corrected_field(r.text)});
    all.back().is_multiline = r.text.find('\n') != r.text.npos;
    all.back().is_reread = all.back().is_multiline && is_reread_entry(r.text);
  });
  return all;
}

void begin_query_at(query& q, std::int64_t ms) {
  q.from = ulid::lowest(static_cast<std::uint64_t>(std::max<std::int64_t>(0, ms)));
  q.from_given = true;
}

}  // namespace

new_pattern_feed::new_pattern_feed(env::environment env, feed_setup with,
                                   standing::new_pattern_evaluator& evaluator)
    : env_(env), with_(std::move(with)), evaluator_(evaluator) {}

env::awaitable<void> new_pattern_feed::follow() {
  backoff retry(std::chrono::seconds(1), std::chrono::seconds(15));
  for (;;) {
    const auto ended = co_await follow_once();
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return;
    if (live_) retry.reset();
    live_ = false;
    with_.progress.note_interrupted();
    trouble_ = ended ? "" : "cannot follow new lines: " + ended.error().what;
    with_.sight.set_learning(ended.has_value());
    if (!ended) with_.sight.note_failure(trouble_);
    co_await env_.loop.sleep(retry.next());
  }
}

// The learning period starts with the first line in the rule's topics, even if that line does not
// match. For example, the first error after a day of lines without errors is reported as new.
env::awaitable<result<>> new_pattern_feed::find_first_line() {
  CO_TRY_LET(const query asked, api::parse_saved_query(evaluator_.rule().question));
  CO_TRY_LET(query q, api::parse_saved_query("audit=no"));
  q.topics = asked.topics;
  q.limit = 1;
  const duration back = evaluator_.rule().new_within + standing::shapes_learning_time;
  begin_query_at(q, unix_ms(env_.clock.now() - back));
  turn mine(with_.lines.turns_for(duration::zero()));  // Finding one line is fast.
  CO_TRY(co_await mine.wait());
  CO_TRY_LET(api::records_response answer,
             co_await api::ask_records(with_.client, with_.node, std::move(q)));
  std::optional<std::int64_t> first_ms;
  bool is_partial = false;
  for (;;) {
    CO_TRY_LET(const auto piece, co_await answer.next());
    if (!piece) break;
    if (piece->said) is_partial = piece->said->covered.state == coverage_state::partial;
    if (!piece->records) continue;
    piece->records->for_each(
        [&](const record_view& r) { first_ms = static_cast<std::int64_t>(r.id.ms()); });
  }
  // If the older lines were merely unreachable, the rule would needlessly learn for a day.
  const std::int64_t learned_ms = unix_ms(env_.clock.now() - standing::shapes_learning_time);
  if (is_partial && first_ms.value_or(INT64_MAX) > learned_ms) {
    co_return fail(errc::unavailable,
                   "some nodes did not respond to the search for the first line");
  }
  if (first_ms) evaluator_.note_first_line(*first_ms);
  co_return result<>{};
}

// Returns immediately if the rule's topics have no lines yet.
env::awaitable<result<>> new_pattern_feed::follow_once() {
  if (!evaluator_.begins()) {
    CO_TRY(co_await find_first_line());
    if (!evaluator_.begins()) co_return result<>{};
  }
  CO_TRY_LET(query q, api::parse_saved_query(evaluator_.rule().question));
  if (oldest_rules_for(q) >= 5) evaluator_.note_corrected_fields(now());
  begin_query_at(q, evaluator_.start_reading(now()));
  const std::int64_t begun = now();
  const rule_source::taker taker = [&](const rule_chunk& piece) { return hear(piece, begun); };
  const api::late_request late = late_request_for(evaluator_.rule());
  CO_TRY(co_await with_.lines.follow(std::move(q), late, taker));
  co_return fail(errc::closed, "the stream has ended");
}

env::awaitable<result<>> new_pattern_feed::hear(const rule_chunk& piece, std::int64_t begun) {
  with_.sight.set_learning(!live_ && !piece.past_given);
  with_.sight.note(piece);
  with_.late.add(piece.too_old);
  const bool is_live = live_ && !piece.retried;
  if (piece.records) {
    co_await take(*piece.records, is_live);
    // A cancelled search leaves the rest of the batch unread, so the position must not advance.
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return fail(errc::cancelled, "the rule was stopped");
  }
  if (!piece.past_given || !piece.said) co_return result<>{};
  const std::int64_t reached = live_ ? now() : begun;
  evaluator_.note_read(reached - shapes_late_ms);
  live_ = true;
  const coverage& covered = piece.said->covered;
  const bool partial = covered.state == coverage_state::partial && !covered.missing.empty();
  trouble_ = partial ? "some nodes did not respond: " + covered.missing.front().text : "";
  evaluator_.set_gaps(
      standing::gap_summary(partial ? covered.missing : covered.unreachable_ingesters()));
  if (covered.may_lack_lines()) {
    with_.progress.note_interrupted();
    co_return result<>{};
  }
  evaluator_.note_complete(unix_ms(from_unix_ms(reached) - standing::new_pattern_age_max));
  with_.progress.note_complete(stream_silence_max);
  co_return result<>{};
}

env::awaitable<void> new_pattern_feed::take(const batch& records, bool is_live) {
  const bool with_old = evaluator_.needs_old_shapes();
  const bool with_corrections = evaluator_.is_learning_corrections(now());
  const auto read = [&] {
    return shapes_of_records(records, with_old, with_corrections, with_.ignored);
  };
  const std::vector<timed_pattern> all = co_await env::offload(env_.loop, read);
  const std::int64_t at = now();
  const boot_time deadline = env_.clock.boot() + earlier_entries_wait;
  for (const timed_pattern& line : all) {
    bool may_be_old = line.is_corrected;
    if (line.is_multiline && !may_be_old && env_.clock.boot() < deadline &&
        evaluator_.may_report(line.shape, line.at, is_live)) {
      auto search =
          was_stored_earlier(with_, entry_to_search(line.shape, line.line, line.is_reread));
      const result<bool> found = co_await env::with_timeout(env_.loop, deadline - env_.clock.boot(),
                                                            "the search", std::move(search));
      if (!found && found.error().code == errc::cancelled) co_return;
      may_be_old = found && *found;  // If the search fails, the pattern is reported.
    }
    evaluator_.add(line.shape, line.at, at, line.line, line.old_shape, may_be_old, is_live);
  }
  // Stored lines arrive in time order, so this shows how far the rule has caught up.
  if (!live_ && !all.empty()) evaluator_.note_read(std::min(all.front().at, at - shapes_late_ms));
}

unseen_entry new_pattern_feed::entry_to_search(const std::string& shape, const ulid& line,
                                               bool is_reread) const {
  const std::int64_t from =
      unix_ms(from_unix_ms(static_cast<std::int64_t>(line.ms())) - evaluator_.rule().new_within);
  return {evaluator_.rule().question, shape,
          ulid::lowest(static_cast<std::uint64_t>(std::max<std::int64_t>(0, from))), line,
          is_reread ? static_cast<std::uint64_t>(started_at_) : 0};
}

env::awaitable<void> new_pattern_feed::run_evaluation() {
  return env::every(
      env_.loop, shapes_evaluated_every, [this] { return evaluate(); },
      env::first_run::after_pause);
}

env::awaitable<void> new_pattern_feed::evaluate() {
  if (!with_.steps.any()) evaluator_.pass_time(now());
  with_.changed.notify();
  co_return;
}

std::string new_pattern_feed::trouble() const {
  if (!trouble_.empty()) return trouble_;
  const std::int64_t lately = now() - shapes_trouble_shown_ms;
  if (evaluator_.message_lost_at() > lately)
    return "some notifications were dropped before they could be delivered";
  if (evaluator_.overflowed_at() <= lately) return "";
  return "there are too many patterns to track, so rare patterns may be reported again. Narrow the "
         "search";
}

void new_pattern_feed::describe(api::standing_status& status) const {
  const auto begins = evaluator_.begins();
  const bool learning = !begins || *begins > now() || (!live_ && trouble_.empty());
  if (learning && status.state == "running") status.state = "learning";
  if (begins) status.begins = from_unix_ms(*begins);
  if (evaluator_.read_to() > 0 && !live_) {
    status.behind =
        std::chrono::milliseconds(std::max<std::int64_t>(0, now() - evaluator_.read_to()));
  }
  status.shapes_known = evaluator_.known();
  if (status.error.empty()) status.error = trouble();
  const std::vector<standing::alert_key> firing = evaluator_.firing();
  if (firing.empty()) return;
  api::alert_status all;
  all.state = "firing";
  all.since = from_unix_ms(evaluator_.record(firing.front()).since);
  for (auto at = firing.rbegin(); at != firing.rend(); ++at) {
    const standing::alert_record& message = evaluator_.record(*at);
    all.count += message.count;
    for (const std::string& shape : message.lines) {
      if (all.shapes.size() < standing::shapes_in_message_max) all.shapes.push_back(shape);
    }
  }
  status.alerts.push_back(std::move(all));
}

}  // namespace oklog::node
