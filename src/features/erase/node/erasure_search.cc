#include "features/erase/node/erasure_search.h"

#include <algorithm>
#include <set>

#include "features/erase/erase_api.h"
#include "oklog/env/task_group.h"
#include "oklog/erasure/long_lines.h"
#include "oklog/query/record_writer.h"
#include "oklog/record/topic.h"

namespace oklog::node {
namespace {

constexpr duration erase_progress_every = std::chrono::milliseconds(500);
constexpr std::size_t erase_missing_max = 20;    // The most messages about missing data.
constexpr std::uint32_t parts_read_at_once = 4;  // Parts of a long line, per direction.
constexpr std::size_t judged_line_bytes_max = std::size_t{16} << 20;

}  // namespace

erasure_search::erasure_search(env::environment env, const match_sources& sources,
                               std::size_t memory, erasure_tally& tally, http::responder* out)
    : env_(env),
      sources_(sources),
      memory_(memory),
      tally_(tally),
      out_(out),
      next_progress_(env.clock.boot() + erase_progress_every) {}

env::awaitable<result<coverage>> erasure_search::read(query q, const record_taker& take) {
  bool enough = false;
  const auto take_one = [&](const record_view& r) {
    enough = enough || !take(r);
    return !enough;
  };
  match_form form;
  if (q.context.wanted()) {
    form.packer = [] { return std::make_unique<record_writer>(output_format::raw, false); };
    form.context_tap = take_one;
  }
  const auto matches = sources_.read(q, std::move(form), memory_);
  const match_source::taker take_some = [&] {
    if (q.context.wanted()) return matches->take_output();  // The records go to `context_tap`.
    matches->take_records(take_one);
    return std::string();
  };
  const std::function<bool()> has_enough = [&enough] { return enough; };
  co_return co_await drain(*matches, take_some, has_enough);
}

env::awaitable<result<coverage>> erasure_search::drain(match_source& matches,
                                                       const match_source::taker& take,
                                                       const std::function<bool()>& enough) {
  co_await matches.open();
  bool stopped = co_await env::is_cancelled();
  while (!stopped && !matches.done() && !enough()) {
    const auto stepped = co_await matches.step(take, env::lane::search);
    result<> told;
    if (stepped && out_ != nullptr && env_.clock.boot() >= next_progress_) {
      const std::uint64_t bytes = std::max(text_bytes_, matches.stats().text_bytes);
      const api::erase_progress now{tally_.keys().size(), bytes};
      told = co_await api::send_erase_progress(*out_, now);
      next_progress_ = env_.clock.boot() + erase_progress_every;
    }
    stopped = co_await env::is_cancelled();
    stopped = stopped || !stepped || !told;
  }
  co_await matches.finish();
  if (stopped) co_return fail(errc::cancelled, "the search was stopped");
  text_bytes_ = std::max(text_bytes_, matches.stats().text_bytes);
  co_return matches.covered();
}

void erasure_search::note_gaps(const coverage& covered) {
  // Keep only the first search's messages, because later searches would repeat them.
  const bool has_gap =
      covers_late_lines_ ? covered.state == coverage_state::partial : covered.may_lack_lines();
  if (!has_gap || !reached_all_) return;
  reached_all_ = false;
  missing_ = gap_sentences(covered.missing);
  missing_.resize(std::min(missing_.size(), erase_missing_max));
}

env::awaitable<result<>> erasure_search::read_and_note_gaps(query q, const record_taker& take) {
  CO_TRY_LET(const coverage covered, co_await read(std::move(q), take));
  note_gaps(covered);
  co_return result<>{};
}

env::awaitable<result<time_histogram>> erasure_search::count(query q) {
  // The longest histogram covers 27 years, and no store has lines older than that.
  const std::uint64_t reach = (histogram_buckets_max - 2) * tally_day_ms;
  q.from = std::max(q.from, ulid::lowest(q.to.ms() - std::min(q.to.ms(), reach)));
  q.count_only = true;
  CO_TRY_LET(const histogram_axis days, histogram_axis::every(tally_day_ms, 0, q.from, q.to));
  time_histogram counts(days);
  match_form form;
  form.counts = &counts;
  const auto matches = sources_.read(q, std::move(form), memory_);
  const match_source::taker take = [&matches] { return matches->take_output(); };
  const std::function<bool()> never = [] { return false; };
  CO_TRY_LET(const coverage covered, co_await drain(*matches, take, never));
  note_gaps(covered);
  co_return std::move(counts);
}

env::awaitable<result<>> erasure_search::find_samples(query q) {
  if (!tally_.keys().empty()) co_return result<>{};
  q.limit = tally_samples_max;
  q.without_audit = true;
  const record_taker add = [this](const record_view& r) { return tally_.add(r); };
  CO_TRY(co_await read(std::move(q), add));
  co_return result<>{};
}

env::awaitable<result<>> erasure_search::find(query q) {
  q.labels = true;  // The labels identify the hosts.
  const record_taker add = [this](const record_view& r) { return tally_.add(r); };
  CO_TRY(co_await read_and_note_gaps(q, add));
  if (tally_.keys().empty() || tally_.overflows()) co_return result<>{};
  co_return co_await complete_long_lines(std::move(q));
}

env::awaitable<result<std::uint64_t>> erasure_search::count_unlisted(
    query q, erased_ptr list, std::span<const query> except) {
  std::uint64_t lines = 0;
  const record_taker count = [&](const record_view& r) {
    const bool excepted = std::ranges::any_of(except, [&r](const query& other) {
      return other.match->matches(r.text) && other.where.decide(r) != wanted::no;
    });
    if (r.topic != audit_topic && !excepted && !list->has(r)) ++lines;
    return lines <= erasure_records_max;
  };
  CO_TRY(co_await read_and_note_gaps(std::move(q), count));
  co_return lines;
}

// Finds all parts of long lines by searching with context, as a record does not show if it is last.
env::awaitable<result<>> erasure_search::complete_long_lines(query q) {
  erased_records matches;
  const auto sort_keys = [&] { matches = erased_records(tally_.keys()); };
  co_await env::offload(env_.loop, sort_keys);
  q.from = matches.keys().front().id;
  q.to = matches.keys().back().id;
  q.ahead_ms = 0;
  q.labels = false;
  q.without_audit = true;
  q.context = {1, 1};
  std::map<ulid, std::string> continuations;  // Maps each record ID to its topic.
  const record_taker note = [&](const record_view& r) {
    if (r.continuation) continuations.emplace(r.id, r.topic);
    return true;
  };
  CO_TRY(co_await read_and_note_gaps(q, note));

  std::map<record_key, std::string> spared;
  const auto is_match = [&matches](const auto& p) { return matches.has(p.second.key); };
  while (!continuations.empty() && !tally_.overflows()) {
    auto next = continuations.extract(continuations.begin());
    long_line line;
    line.topic = std::move(next.mapped());
    line.wants_text = excludes(q);
    CO_TRY(co_await read_line(next.key(), line));
    for (const auto& [id, p] : line.parts) continuations.erase(id);
    if (std::ranges::none_of(line.parts, is_match)) continue;
    // Evaluate a negation on the whole line, because the excluded text may be in another part.
    bool stays = false;
    const auto judge = [&] { stays = !line.meets(q); };
    if (line.wants_text) co_await env::offload(env_.loop, judge);
    for (const auto& [id, p] : line.parts) {
      if (stays && matches.has(p.key)) spared.emplace(p.key, line.topic);
      if (!stays && !matches.has(p.key)) tally_.add_part(p.key, line.topic);
    }
  }
  if (!spared.empty()) tally_.remove(spared);
  co_return result<>{};
}

void erasure_search::long_line::add(const record_view& r) {
  const auto [at, fresh] = parts.try_emplace(r.id);
  if (!fresh) return;
  text_bytes += r.text.size();
  wants_text = wants_text && text_bytes <= judged_line_bytes_max;
  at->second = {key_of(r), r.continuation, std::string(wants_text ? r.text : "")};
  if (r.labels != nullptr && *r.labels) labels = *r.labels;
}

bool erasure_search::long_line::meets(const query& q) const {
  std::string text;
  for (const auto& [id, p] : parts) text += p.text;
  const record_view whole{parts.begin()->first, topic, text, false, labels ? &labels : nullptr};
  return q.match->matches(text) && q.where.decide(whole) != wanted::no;
}

env::awaitable<result<>> erasure_search::read_around(ulid id, long_line& line) {
  const parameters of_topic{{"topic", line.topic}};
  CO_TRY_LET(query q, erasure_query(of_topic, id, id));
  q.labels = line.wants_text;
  q.context = {parts_read_at_once, parts_read_at_once};
  const record_taker add = [&line](const record_view& r) {
    line.add(r);
    return true;
  };
  co_return co_await read_and_note_gaps(std::move(q), add);
}

// Reads outward from the known parts until the line is complete, then drops adjacent records.
env::awaitable<result<>> erasure_search::read_line(ulid of_part, long_line& line) {
  const auto joined = [](const auto& a, const auto& b) {
    return b.second.continuation && comes_next_in_stream(a.first, b.first);
  };
  std::map<ulid, part>& parts = line.parts;
  std::set<ulid> asked;
  for (ulid next = of_part;;) {
    asked.insert(next);
    CO_TRY(co_await read_around(next, line));
    auto first = parts.find(of_part);
    if (first == parts.end()) break;  // Another erasure or retention has just removed the line.
    auto end = std::next(first);
    while (first != parts.begin() && joined(*std::prev(first), *first)) --first;
    while (end != parts.end() && joined(*std::prev(end), *end)) ++end;
    const ulid last = std::prev(end)->first;
    if (first == parts.begin() && first->second.continuation && !asked.contains(first->first)) {
      next = first->first;
    } else if (end == parts.end() && !asked.contains(last)) {
      next = last;
    } else {
      parts.erase(end, parts.end());
      parts.erase(parts.begin(), first);
      co_return result<>{};
    }
  }
  parts.clear();
  co_return result<>{};
}

}  // namespace oklog::node
