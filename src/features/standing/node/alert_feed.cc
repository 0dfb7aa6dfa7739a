#include "features/standing/node/alert_feed.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "features/standing/alert_rule.h"
#include "features/standing/sample_text.h"
#include "oklog/api/call.h"
#include "oklog/api/saved_question.h"
#include "oklog/base/backoff.h"
#include "oklog/base/json_fields.h"
#include "oklog/base/percent.h"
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

struct window_counts {
  std::map<std::string, std::uint64_t> lines;  // Keyed by the "by" value, or by "" without one.
  bool all_values = true;                      // False if `lines` has only the commonest values.
  coverage covered;
};

constexpr std::uint64_t counts_answer_max = std::uint64_t{16} << 20;
constexpr std::size_t values_listed = 1000;
constexpr std::size_t asked_one_by_one = 20;

std::string url_of_count(const std::string& node, const standing::alert_rule& rule, bool by_field,
                         std::int64_t from, std::int64_t to) {
  const auto ms = [](std::int64_t t) {
    return static_cast<std::uint64_t>(std::max<std::int64_t>(0, t));
  };
  std::string url = node + (by_field ? "/store/fields?limit=" + std::to_string(values_listed) +
                                           "&name=" + percent_encode(rule.by)
                                     : "/store/histogram?buckets=1");
  url += "&from=" + format(ulid::lowest(ms(from))) + "&to=" + format(ulid::highest(ms(to)));
  return rule.question.empty() ? url : url + "&" + rule.question;
}

result<window_counts> read_counts(const std::string& body, bool by_field) {
  const error unreadable = fail(errc::corruption, "the node returned an invalid line count");
  const json answer = parse_json(body);
  const json& end = member_in(answer, by_field ? "coverage" : "answer");
  if (end.is_null()) return unreadable;
  TRY_LET(const answer_summary summary, parse_summary(json_text(end)));
  window_counts counts;
  counts.covered = summary.covered;
  if (!by_field) {
    if (!plain_value::read(member_in(answer, "total"), counts.lines[""])) return unreadable;
    return counts;
  }
  if (!answer.contains("values")) return unreadable;
  for (const json& one : member_in(answer, "values")) {
    std::string value;
    const bool valid = plain_value::read(member_in(one, "value"), value) &&
                       plain_value::read(member_in(one, "lines"), counts.lines[value]);
    if (!valid) return unreadable;
  }
  counts.all_values = count_in(answer, "others") == 0;
  return counts;
}

constexpr std::array<api::refusal_rule, 4> count_refusals{
    {{429, errc::busy}, {500, errc::busy}, {503, errc::busy}, {504, errc::busy}}};

env::awaitable<result<window_counts>> ask_count(const feed_setup& with, std::string url,
                                                bool by_field, std::int64_t span_ms) {
  const auto body = co_await ask_in_turn(with, std::move(url), std::chrono::milliseconds(span_ms));
  if (!body) co_return with_context("counting the lines", body.error());
  co_return read_counts(*body, by_field);
}

// Counts the rule's matches across the cluster in [from, to], given in Unix milliseconds. Errors:
// unavailable, timeout, busy, invalid, corruption, cancelled.
env::awaitable<result<window_counts>> count_window(const feed_setup& with,
                                                   const standing::alert_rule& rule,
                                                   std::int64_t from, std::int64_t to) {
  const bool by_field = !rule.by.empty();
  std::string url = url_of_count(with.node, with.ignored.excluded_from(rule), by_field, from, to);
  co_return co_await ask_count(with, std::move(url), by_field, to - from);
}

// Counts the matches for each of `values`, including values that have no lines. If there are very
// many values, some are left out of the result.
env::awaitable<result<window_counts>> count_values(const feed_setup& with,
                                                   const standing::alert_rule& rule,
                                                   std::set<std::string> values, std::int64_t from,
                                                   std::int64_t to) {
  auto all = co_await count_window(with, rule, from, to);
  if (!all) co_return all.error();
  window_counts wanted;
  wanted.covered = all->covered;
  std::size_t asked = 0;
  for (const std::string& value : values) {
    const auto at = all->lines.find(value);
    if (at != all->lines.end() || all->all_values) {
      wanted.lines[value] = at == all->lines.end() ? 0 : at->second;
      continue;
    }
    if (++asked > asked_one_by_one) break;
    std::string url = url_of_count(with.node, with.ignored.excluded_from(rule), false, from, to);
    for (const std::string& condition : standing::value_conditions(rule.by, value)) {
      url += "&where=" + percent_encode(condition);
    }
    auto one = co_await ask_count(with, url, false, to - from);
    if (!one) co_return one.error();
    wanted.lines[value] = one->lines[""];
    wanted.covered.add(one->covered);
  }
  co_return wanted;
}

constexpr duration evaluate_every = std::chrono::milliseconds(500);
constexpr duration ask_after = std::chrono::seconds(5);
constexpr duration follow_least = std::chrono::seconds(1);
constexpr duration follow_most = std::chrono::seconds(15);
// A stream is considered broken after this much silence, because it sends a heartbeat every 5 s.
constexpr duration silent_most = std::chrono::seconds(12);
constexpr std::size_t missing_named = 5;
constexpr std::size_t values_of_line_max = 64;

std::int64_t ms_of(duration d) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(d).count();
}

// If the rule has no "by" field, the grouping is never used, so any field name works.
grouping grouping_by(const std::string& field, const format_choice& formats = {}) {
  auto by = grouping::make({field.empty() ? "host" : field}, extraction().with_formats(formats));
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

std::vector<std::string> some_of(const coverage_gaps& sentences) {
  std::vector<std::string> few(
      sentences.begin(),
      sentences.begin() + static_cast<std::ptrdiff_t>(std::min(missing_named, sentences.size())));
  if (sentences.size() > few.size()) {
    few.push_back("and " + std::to_string(sentences.size() - few.size()) + " more");
  }
  return few;
}

}  // namespace

env::awaitable<result<std::string>> ask_in_turn(const feed_setup& with, std::string url,
                                                duration span) {
  turn mine(with.lines.turns_for(span));
  CO_TRY(co_await mine.wait());
  const api::call_terms terms{.bytes_max = counts_answer_max,
                              .rules = count_refusals,
                              .other_4xx = errc::invalid,
                              .unknown_route = errc::invalid};
  co_return co_await api::call(with.client, api::get_request(std::move(url)), terms);
}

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
  by_ = grouping_by(evaluator_.rule().by, q.extracted.formats());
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
  const bool stored = !live_ || piece.retried;
  if (piece.records) co_await take(*piece.records, stored);
  if (piece.past_given && piece.said) {
    past_given_ = true;
    live_ = true;
    note_coverage(piece.said->covered);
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
  missing_ = partial ? some_of(covered.missing) : std::vector<std::string>();
  trouble_ = missing_.empty() ? "" : "some nodes did not respond: " + missing_.front();
}

// Checks whether all nodes have supplied the window's lines, by running a count query. The stream's
// own status is too strict, because it is partial even if only hours-old lines are missing.
env::awaitable<void> alert_feed::ask_whether_complete(std::int64_t at) {
  ask_at_ = env_.clock.boot() + ask_after;
  const auto counted = co_await count_window(with_, evaluator_.rule(), at - over_ + 1, at);
  if (!counted) {
    missing_ = {counted.error().what};
  } else if (counted->covered.state == coverage_state::partial) {
    missing_ = some_of(counted->covered.missing);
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
  if (evaluator_.rule().of_silence()) co_await find_complete();
  if (with_.steps.any() || (!past_given_ && !evaluator_.rule().of_silence())) co_return;
  evaluator_.pass_time(now(), complete_to_, missing_);
  if (!evaluator_.suspected_silent().empty() && env_.clock.boot() >= ask_at_)
    co_await confirm_silence();
  with_.changed.notify();
}

// Advances `complete_to_`. A node that comes back is given `delay` to deliver its backlog.
env::awaitable<void> alert_feed::find_complete() {
  const boot_time at = env_.clock.boot();
  const std::int64_t due = now() - delay_;
  const bool heard = live_ && at - heard_at_ < silent_most;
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
    missing_ = counted ? some_of(counted->covered.missing)
                       : std::vector<std::string>{counted.error().what};
    ask_at_ = env_.clock.boot() + ask_after;
    co_return;
  }
  const std::vector<std::string> unreachable = some_of(counted->covered.unreachable_ingesters());
  if (evaluator_.confirm(counted->lines, now(), unreachable)) co_return;
  // The stream missed some lines, so read the whole window again.
  again_ = true;
  ask_at_ = env_.clock.boot() + ask_after;
}

}  // namespace oklog::node
