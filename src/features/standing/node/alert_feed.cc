#include "features/standing/node/alert_feed.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>

#include "features/standing/alert_rule.h"
#include "features/standing/node/window_counts.h"
#include "features/standing/sample_text.h"
#include "oklog/api/saved_question.h"
#include "oklog/base/backoff.h"
#include "oklog/base/ulid.h"
#include "oklog/env/repeat.h"
#include "oklog/env/task_group.h"
#include "oklog/http/client.h"
#include "oklog/output/notify.h"
#include "oklog/query/coverage.h"
#include "oklog/query/line_groups.h"
#include "oklog/query/terminal.h"

namespace oklog::node {
namespace {

constexpr duration evaluate_every = std::chrono::milliseconds(500);
constexpr duration ask_after = std::chrono::seconds(5);
constexpr duration follow_least = std::chrono::seconds(1);
constexpr duration follow_most = std::chrono::seconds(15);
constexpr duration lasting_gaps_checked_every = std::chrono::minutes(1);
constexpr std::size_t values_of_line_max = 64;

std::int64_t ms_of(duration d) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(d).count();
}

// If the rule has no "by" field, the grouping is never used, so any field name works.
grouping grouping_by(const std::string& field, const extraction& of_query = {}) {
  const extraction fields =
      extraction().with_formats(of_query.formats()).with_label_rules(of_query.label_rules());
  auto by = grouping::make({field.empty() ? "host" : field}, fields);
  return std::move(by).value();
}

struct found_match {
  ulid id;
  std::string value;
  std::string_view text;
};

struct found_matches {
  std::vector<found_match> all;
  std::uint64_t without = 0;
  std::map<ulid, standing::sample_fields> fields;  // Empty unless the template uses fields.
};

void read_template_fields(const batch& records, const std::map<std::string, field_name>& names,
                          found_matches& into) {
  field_reader reader;
  records.for_each([&](const record_view& r) {
    standing::sample_fields& fields = into.fields[r.id];
    for (const auto& [spelled, name] : names) {
      const field_values found = reader.find(name, origin_of(r), r.text);
      std::string text;
      for (const std::string_view one : found.values) text.append(text.empty() ? "" : ", ") += one;
      if (!found.values.empty()) fields[spelled] = standing::sample_text(text);
    }
  });
}

// Reads the distinct values that a line has for a rule's "by" field.
class rule_values {
 public:
  explicit rule_values(const grouping& by)
      : reader_(by), groups_(std::make_shared<const grouping>(by)) {}

  std::vector<std::string_view> of(const record_view& r) {
    groups_.read(reader_.values_of(r));
    std::vector<std::string_view> values;
    for (const line_groups::group& g : groups_.of(0)) {
      if (g.value && values.size() < values_of_line_max) values.push_back(*g.value);
    }
    return values;
  }

 private:
  group_reader reader_;
  line_groups groups_;
};

found_matches read_values(const batch& records, const grouping& by) {
  found_matches found;
  rule_values reader(by);
  records.for_each([&](const record_view& r) {
    const std::vector<std::string_view> values = reader.of(r);
    if (values.empty()) ++found.without;
    for (const std::string_view value : values)
      found.all.push_back({r.id, std::string(value), r.text});
  });
  return found;
}

// A line without the "by" field still counts for its list entries, so that no match is lost.
found_matches read_entries(const batch& records, const entry_list& list, const grouping* by) {
  found_matches found;
  std::optional<rule_values> reader;
  if (by != nullptr) reader.emplace(*by);
  std::vector<std::uint32_t> entries;
  records.for_each([&](const record_view& r) {
    std::vector<std::string_view> values;
    if (reader) values = reader->of(r);
    if (reader && values.empty()) ++found.without;
    if (values.empty()) values.emplace_back();
    list.find_all(r.text, entries);
    for (const std::uint32_t entry : entries) {
      for (const std::string_view value : values) {
        found.all.push_back({r.id, standing::encode_listed(list[entry], value), r.text});
      }
    }
  });
  return found;
}

}  // namespace

alert_feed::alert_feed(env::environment env, feed_setup with, standing::alert_evaluator& evaluator,
                       api::list_service* lists)
    : env_(env),
      with_(std::move(with)),
      evaluator_(evaluator),
      lists_(lists),
      by_field_(!evaluator.rule().by.empty()),
      by_(grouping_by(evaluator.rule().by)),
      over_(ms_of(evaluator.rule().over)),
      delay_(ms_of(evaluator.rule().delay)) {}

env::awaitable<void> alert_feed::prepare() {
  const bool expects_values = evaluator_.rule().of_silence() && by_field_;
  if (!expects_values || !evaluator_.everything().seen.empty()) co_return;
  const std::int64_t until = now();
  const std::int64_t from = until - ms_of(standing::values_last);
  const auto counted = co_await count_window(with_, evaluator_.rule(), from, until);
  if (!counted) {
    env_.log.warn(
        "cannot look up the values that an alert should expect, so it will track them as they "
        "arrive",
        {{"err", counted.error().what}});
    co_return;
  }
  if (counted->covered.state == coverage_state::partial) {
    env_.log.warn(
        "the values that an alert should expect come from a partial result, so it will track any "
        "others as they arrive",
        {{"alert", with_.name}});
  }
  // When each value was last seen is unknown, so expect lines from it for another full day.
  for (const auto& [value, lines] : counted->lines) evaluator_.note_value(value, {from, until});
}

api::alert_status status_of_alert(const standing::alert_evaluator& evaluator,
                                  const standing::alert_key& about, std::int64_t now) {
  const standing::alert_record& r = evaluator.record(about);
  api::alert_status s;
  s.state = r.fires() ? "firing" : "resolved";
  s.since = from_unix_ms(r.since);
  if (r.fires()) s.amount = r.amount;
  s.reason = r.reason;
  s.too_few_lines = evaluator.has_too_few_lines(about);
  if (about == standing::key_unjudged) {
    if (r.fires()) s.state = "unjudged";
    for (const std::string& who : r.missing) s.error += (s.error.empty() ? "" : "; ") + who;
  } else if (about == standing::key_excess) {
    s.error = "too many alerts are firing, or the rule is tracking too many values";
  } else {
    s.by = about.substr(1);
    s.count = evaluator.count(s.by, now);
    if (!evaluator.rule().list.empty()) {
      const standing::listed_value seen = standing::decode_listed(s.by);
      s.by = seen.value.empty() ? seen.entry : seen.entry + ", " + seen.value;
    }
  }
  return s;
}

std::string alert_feed::trouble() const {
  if (!trouble_.empty() || matches_ == 0 || matches_ != without_field_) return trouble_;
  return "none of the " + std::to_string(matches_) + " matching lines has the field " +
         evaluator_.rule().by;
}

void alert_feed::describe(api::standing_status& status) const {
  status.behind = behind();
  if (status.error.empty()) status.error = trouble();
  for (const standing::alert_key& about : evaluator_.lately()) {
    status.alerts.push_back(status_of_alert(evaluator_, about, now()));
  }
}

duration alert_feed::behind() const {
  if (!evaluator_.rule().of_silence()) return live_ ? duration() : env_.clock.boot() - heard_at_;
  return std::chrono::milliseconds(std::max<std::int64_t>(0, now() - delay_ - complete_to_));
}

env::awaitable<void> alert_feed::follow() {
  backoff retry(follow_least, follow_most);
  for (;;) {
    const auto ended = co_await follow_once();
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return;
    const bool heard = live_;
    live_ = false;
    with_.progress.note_interrupted();
    if (again_) {
      again_ = false;
      continue;
    }
    trouble_ = "cannot follow new lines: " +
               (ended ? std::string("the stream has ended") : ended.error().what);
    missing_ = {trouble_};
    with_.sight.note_failure(trouble_);
    if (heard) retry.reset();
    co_await env_.loop.sleep(retry.next());
  }
}

env::awaitable<result<>> alert_feed::find_list() {
  const std::string& name = evaluator_.rule().list;
  if (name.empty() || list_) co_return result<>{};
  if (lists_ == nullptr)
    co_return fail(errc::invalid, "this node does not support searching with lists");
  CO_TRY_LET(list_, co_await lists_->find(name, api::list_use::alert, std::nullopt));
  co_return result<>{};
}

env::awaitable<result<>> alert_feed::follow_once() {
  CO_TRY(co_await find_list());
  CO_TRY_LET(query q, api::parse_saved_query(evaluator_.rule().question, list_));
  CO_TRY(bind_formats(q, with_.lines.formats()));
  by_ = grouping_by(evaluator_.rule().by, q.extracted);
  const std::int64_t from = std::max<std::int64_t>(0, evaluator_.wants_from(now()));
  q.from = ulid::lowest(static_cast<std::uint64_t>(from));
  q.from_given = true;
  for (const std::string& name : output::template_fields(evaluator_.rule().body_template)) {
    template_fields_.insert_or_assign(name, field_name(name, q.extracted));
  }
  q.labels = by_field_ || !template_fields_.empty();
  const api::late_request late = late_request_for(evaluator_.rule());
  const rule_source::taker taker = [&](const rule_chunk& piece) { return hear(piece); };
  co_return co_await with_.lines.follow(std::move(q), late, taker);
}

env::awaitable<result<>> alert_feed::hear(const rule_chunk& piece) {
  heard_at_ = env_.clock.boot();
  with_.sight.note(piece);
  with_.late.add(piece.too_old);
  with_.progress.note_tally(piece.too_old.newest_ms);
  const bool stored = !live_ || piece.retried;
  if (piece.records) co_await take(*piece.records, stored);
  if (piece.past_given && piece.said) {
    past_given_ = true;
    live_ = true;
    note_coverage(piece.said->covered);
    note_progress(piece);
  }
  if (again_) co_return fail(errc::closed, "the stream has missed lines");
  co_return result<>{};
}

env::awaitable<void> alert_feed::take(const batch& records, bool stored) {
  const std::int64_t at = now();
  matches_ += records.records();
  found_matches found;
  const auto read = [&] {
    if (list_) {
      found = read_entries(records, *list_, by_field_ ? &by_ : nullptr);
    } else if (by_field_) {
      found = read_values(records, by_);
    } else {
      records.for_each([&](const record_view& r) { found.all.push_back({r.id, "", r.text}); });
    }
    if (!template_fields_.empty()) read_template_fields(records, template_fields_, found);
  };
  if (by_field_ || list_ || !template_fields_.empty()) {
    co_await env::offload(env_.loop, read);
  } else {
    read();
  }
  records.for_each([&](const record_view& r) {
    if (with_.ignored.contains(r.text)) return;
    const bool is_too_old = static_cast<std::int64_t>(r.id.ms()) + over_ + delay_ <= at;
    if (stored && is_too_old) {
      with_.progress.note_old_match(r.id);
    } else {
      with_.progress.note_match(r.id);
    }
  });
  api::late_tally late;
  const ulid* last_late = nullptr;  // A line with several values has several consecutive matches.
  for (const found_match& m : found.all) {
    if (with_.ignored.contains(m.text)) continue;
    const standing::sample_fields* fields = found.fields.empty() ? nullptr : &found.fields[m.id];
    const auto too_old = evaluator_.add({m.id, m.value, m.text, stored, fields}, at);
    if (!too_old || stored || (last_late != nullptr && *last_late == m.id)) continue;
    last_late = &m.id;
    late.merge({1, static_cast<std::uint64_t>(*too_old), m.id.ms()});
  }
  with_.late.add(late);
  without_field_ += found.without;
  with_.changed.notify();
}

void alert_feed::note_coverage(const coverage& covered) {
  const bool partial = covered.state == coverage_state::partial;
  missing_ = partial ? standing::gap_summary(covered.missing) : std::vector<std::string>();
  trouble_ = missing_.empty() ? "" : "some nodes did not respond: " + missing_.front();
}

void alert_feed::note_progress(const rule_chunk& piece) {
  const coverage& covered = piece.said->covered;
  const bool had_gaps = !stream_gaps_.empty();
  stream_gaps_ = covered.may_lack_lines() ? covered.missing : coverage_gaps();
  if (!had_gaps || !piece.unfollowed.empty()) {
    check_gaps_at_ = env_.clock.boot() + lasting_gaps_checked_every;
  }
  if (stream_gaps_.empty() || stream_gaps_ == harmless_gaps_) {
    if (!with_.steps.any()) with_.progress.note_complete(stream_silence_max);
  } else {
    with_.progress.note_interrupted();
  }
}

// A stream keeps reporting some gaps for as long as it is open, although new lines are complete.
env::awaitable<void> alert_feed::check_lasting_gaps() {
  check_gaps_at_ = env_.clock.boot() + lasting_gaps_checked_every;
  const coverage_gaps gaps = stream_gaps_;
  const auto counted = co_await count_total(with_, evaluator_.rule(), now(), now());
  if (counted && !counted->covered.may_lack_lines()) harmless_gaps_ = gaps;
}

// Checks whether all nodes have supplied the window's lines, by running a count query. The stream's
// own status is too strict, because it is partial even if only hours-old lines are missing.
env::awaitable<void> alert_feed::ask_whether_complete(std::int64_t at) {
  ask_at_ = env_.clock.boot() + ask_after;
  const auto counted = co_await count_window(with_, evaluator_.rule(), at - over_ + 1, at);
  if (!counted) {
    missing_ = {counted.error().what};
  } else if (counted->covered.state == coverage_state::partial) {
    missing_ = standing::gap_summary(counted->covered.missing);
  } else {
    complete_to_ = std::max(complete_to_, at);
    missing_.clear();
    trouble_.clear();
  }
}

env::awaitable<void> alert_feed::run_evaluation() {
  return env::every(
      env_.loop, evaluate_every, [this] { return evaluate(); }, env::first_run::after_pause);
}

env::awaitable<void> alert_feed::evaluate() {
  const std::int64_t begun = now();
  if (evaluator_.rule().of_silence()) co_await find_complete();
  if (with_.steps.any() || (!past_given_ && !evaluator_.rule().of_silence())) co_return;
  // The time that a successful check took must not count as time in which the rule was blind.
  const bool has_caught_up = complete_to_ >= begun - delay_;
  evaluator_.pass_time(has_caught_up ? begun : now(), complete_to_, missing_);
  with_.progress.note_evaluated(evaluator_.take_unfired());
  if (!evaluator_.suspected_silent().empty() && env_.clock.boot() >= ask_at_)
    co_await confirm_silence();
  with_.changed.notify();
  const bool has_gaps = live_ && !stream_gaps_.empty() && stream_gaps_ != harmless_gaps_;
  if (has_gaps && env_.clock.boot() >= check_gaps_at_) co_await check_lasting_gaps();
}

// Advances `complete_to_`. A node that comes back is given `delay` to deliver its backlog.
env::awaitable<void> alert_feed::find_complete() {
  const boot_time at = env_.clock.boot();
  const std::int64_t due = now() - delay_;
  const bool heard = live_ && at - heard_at_ < stream_silence_max;
  if (!heard || !missing_.empty()) whole_since_.reset();
  if (heard && missing_.empty()) {
    if (!whole_since_) whole_since_ = at;
    if (at - *whole_since_ >= evaluator_.rule().delay) complete_to_ = std::max(complete_to_, due);
  } else if (heard && at >= ask_at_) {
    co_await ask_whether_complete(due);
  }
}

env::awaitable<void> alert_feed::confirm_silence() {
  const std::int64_t at = evaluator_.silent_at();
  const auto counted = co_await count_values(with_, evaluator_.rule(),
                                             evaluator_.suspected_silent(), at - over_ + 1, at);
  if (!counted || counted->covered.state == coverage_state::partial) {
    missing_ = counted ? standing::gap_summary(counted->covered.missing)
                       : std::vector<std::string>{counted.error().what};
    ask_at_ = env_.clock.boot() + ask_after;
    co_return;
  }
  const std::vector<std::string> unreachable =
      standing::gap_summary(counted->covered.unreachable_ingesters());
  if (evaluator_.confirm(counted->lines, now(), unreachable)) co_return;
  // The stream missed some lines, so read the whole window again.
  again_ = true;
  ask_at_ = env_.clock.boot() + ask_after;
}

}  // namespace oklog::node
