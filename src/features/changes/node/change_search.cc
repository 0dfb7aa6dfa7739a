#include "features/changes/node/change_search.h"

#include <numeric>

#include "features/changes/counts/overview_table.h"
#include "features/changes/counts/probe_table.h"
#include "features/changes/counts/skimmed.h"
#include "features/changes/detectors/judge.h"
#include "node/query/query_services.h"
#include "oklog/query/tally.h"

namespace oklog::node {
namespace {

std::string service_of_stream() {
  return std::string(derived_scope).append(service_name_label);
}

query counted_between(query q, std::uint64_t from_ms, std::uint64_t end_ms) {
  q.from = ulid::lowest(from_ms);
  q.to = ulid::highest(std::max(end_ms, from_ms + 1) - 1);
  q.ahead_ms = 0;
  q.labels = true;
  q.order = output_order::ascending;
  q.limit = no_limit;
  q.context = {};
  q.count_only = false;
  return q;
}

result<query> all_of_its_topics(const query& q) {
  parameters params = to_parameters(q);
  std::erase_if(params, [](const auto& p) {
    return p.first != "topic" && p.first != "audit" && p.first != "bucket" &&
           p.first != format_parameter;
  });
  TRY_LET(query all, parse_query_like(q, params));
  all.without_totals = q.without_totals;
  return all;
}

result<query> query_of_probe(const query& q, const changes::probe& wanted) {
  parameters params = to_parameters(q);
  for (const std::string& condition : wanted.where) params.emplace_back("where", condition);
  if (!wanted.search.empty()) params.emplace_back("search", wanted.search);
  if (!wanted.extract.empty() && std::ranges::count(q.extracted.patterns(), wanted.extract) == 0) {
    params.emplace_back("extract", wanted.extract);
  }
  TRY_LET(query narrower, parse_query_like(q, params, q.list));
  narrower.without_totals = q.without_totals;
  return counted_between(std::move(narrower), wanted.from_ms, wanted.to_ms);
}

// Runs one attempt at finding changes, and tracks the coverage of its queries. Every step fails
// with errc::busy if there is not enough memory for the tables.
class change_search {
 public:
  change_search(env::environment env, const match_sources& matches, const query& q,
                query_reservation& room, std::size_t memory)
      : env_(env), matches_(matches), q_(q), room_(room), memory_(memory) {}

  env::awaitable<result<changes::report>> run(changes::baseline against);

 private:
  env::awaitable<result<time_histogram>> count(query q, count_question asked, bool judged,
                                               histogram_axis axis);
  env::awaitable<result<>> find_first_stored(changes::overview& counted);
  env::awaitable<result<changes::sample_plan>> plan_sample(const changes::interval_grid& grid);
  env::awaitable<result<changes::overview>> survey(const query& of, changes::interval_grid grid,
                                                   changes::sample_plan plan, bool judged);
  env::awaitable<result<>> survey_all(changes::baseline against);
  env::awaitable<result<bool>> count_fully(const std::string& service);
  env::awaitable<result<changes::report>> judge_counts();
  env::awaitable<result<>> replace_estimates(const std::set<std::string>& services);
  std::set<std::string> estimated_in(const std::vector<changes::finding>& findings) const;
  std::set<std::string> estimated_in(const changes::report& r) const {
    std::set<std::string> names = estimated_in(r.findings);
    names.merge(estimated_in(r.new_errors));
    return names;
  }
  env::awaitable<result<std::vector<changes::probe_counts>>> look_at(
      const changes::candidates& found);

  env::environment env_;
  const match_sources& matches_;
  const query& q_;
  query_reservation& room_;
  std::size_t memory_;
  const histogram_axis whole_;
  std::optional<coverage> covered_;
  query_stats stats_;
  changes::interval_grid grid_;
  changes::sample_plan plan_;
  changes::overview now_;
  std::optional<changes::overview> other_day_;
  std::set<std::string> estimated_;  // The services in `now_` whose counts are estimates.
  std::size_t counted_fully_ = 0;
};

// If `judged` is false, the query adds no statistics, and adds its coverage only if that is worse.
env::awaitable<result<time_histogram>> change_search::count(query q, count_question asked,
                                                            bool judged, histogram_axis axis) {
  time_histogram counts(std::move(axis), room_.charged(std::move(asked)));
  match_form form;
  form.counts = &counts;
  const auto matches = matches_.read(q, std::move(form), memory_);
  const match_source::taker take = [&] { return matches->take_output(); };
  bool cramped = false;
  const std::function<bool()> no_room = [&] {
    cramped = !room_.fits(counts, matches->pending_counts());
    return cramped;
  };
  CO_TRY(co_await read_matches(*matches, take, env::lane::prompt, no_room));
  if (cramped || !room_.fits(counts, nullptr))
    co_return fail(errc::busy, "there is not enough memory to compare these lines");
  const coverage covered = matches->covered();
  if (judged) stats_.add(matches->stats());
  if (covered_ && (judged || covered.state > covered_->state)) covered_->add(covered);
  if (judged && !covered_) covered_ = covered;
  co_return std::move(counts);
}

// Without a search, the indexes give the total line count. A search must read the lines, so only
// the requested range is counted and the total is extrapolated.
env::awaitable<result<changes::sample_plan>> change_search::plan_sample(
    const changes::interval_grid& grid) {
  const bool searches = !q_.match->everything() || q_.where.asks_text();
  const std::uint64_t first = searches ? grid.range_first : grid.first;
  const std::vector<std::string> by{service_of_stream()};
  CO_TRY_LET(count_question asked, count_question::make(by, extraction()));
  query q = counted_between(q_, first * grid.step_ms, grid.end_ms);
  CO_TRY_LET(const time_histogram counts,
             co_await count(std::move(q), std::move(asked), false, whole_));
  const std::uint64_t lines = counts.total() * grid.spans() / (grid.last() - first + 1);
  auto plan = changes::sample_plan::fitting(lines, counts.table_as<tally>()->values().size());
  plan.skims = plan.skims && q_.match->everything();
  co_return plan;
}

env::awaitable<result<changes::overview>> change_search::survey(const query& of,
                                                                changes::interval_grid grid,
                                                                changes::sample_plan plan,
                                                                bool judged) {
  count_question asked =
      std::make_shared<changes::overview_spec>(grid, plan, q_.extracted.formats())->as_count();
  query q = counted_between(of, grid.begin_ms(), grid.end_ms);
  CO_TRY_LET(time_histogram counts, co_await count(std::move(q), std::move(asked), judged, whole_));
  room_.keep();  // Keep the memory reserved for the overview, which replaces the table.
  const auto spread = [&] {
    const time_histogram used = std::move(counts);
    return used.table_as<changes::overview_table>()->to_overview();
  };
  co_return co_await env::offload(env_.loop, spread, env::lane::search);
}

// Finds where the stored lines begin, so that missing history is not mistaken for new matches.
env::awaitable<result<>> change_search::find_first_stored(changes::overview& counted) {
  const auto from_the_start = [](const changes::service_counts& s) { return s.lines.front() > 0; };
  const bool searches = !q_.match->everything() || !q_.where.empty();
  if (!searches || std::ranges::any_of(counted.services, from_the_start)) co_return result<>{};
  CO_TRY_LET(query q, all_of_its_topics(q_));
  q = counted_between(std::move(q), counted.begin_ms, counted.end_ms);
  const histogram_axis axis{counted.begin_ms, counted.step_ms, counted.spans};
  const count_question plain;
  CO_TRY_LET(const time_histogram counts, co_await count(std::move(q), plain, false, axis));
  for (const auto& [topic, lines] : counts.by_topic()) {
    const auto first = std::ranges::find_if(lines, [](std::uint64_t n) { return n > 0; });
    const std::uint64_t ms = axis.begin_of(static_cast<std::uint32_t>(first - lines.begin()));
    counted.stored_from_ms = std::min(counted.stored_from_ms.value_or(ms), ms);
  }
  co_return result<>{};
}

env::awaitable<result<std::vector<changes::probe_counts>>> change_search::look_at(
    const changes::candidates& found) {
  std::vector<changes::probe_counts> seen;
  for (const changes::probe& wanted : found.wanted) {
    if (seen.size() == changes::probes_max) break;
    result<query> q = query_of_probe(q_, wanted);
    if (!q) {
      covered_->add_missing(gap_kind::other,
                            "cannot look up the lines for a finding: " + q.error().what);
      seen.emplace_back();
      continue;
    }
    count_question asked =
        std::make_shared<changes::probe_spec>(wanted.lines_kept, q_.extracted.formats())
            ->as_count();
    CO_TRY_LET(const time_histogram counts,
               co_await count(std::move(*q), std::move(asked), false, whole_));
    seen.push_back(counts.table_as<changes::probe_table>()->to_counts());
  }
  co_return std::move(seen);
}

env::awaitable<result<>> change_search::survey_all(changes::baseline against) {
  constexpr std::uint64_t day_ms = 86'400'000;
  const auto now_ms =
      static_cast<std::uint64_t>(std::max<std::int64_t>(unix_ms(env_.clock.now()), 0));
  grid_ = changes::interval_grid::over(q_.from.ms(), std::min(q_.asked_to().ms(), now_ms));
  CO_TRY_LET(plan_, co_await plan_sample(grid_));
  CO_TRY_LET(now_, co_await survey(q_, grid_, plan_, true));
  CO_TRY(co_await find_first_stored(now_));
  const auto estimate = [this] { return changes::estimate_skimmed(now_); };
  estimated_ = co_await env::offload(env_.loop, estimate, env::lane::search);
  plan_.skims = false;
  if (against == changes::baseline::before) co_return result<>{};
  const auto then = grid_.earlier_by(against == changes::baseline::day ? day_ms : 7 * day_ms);
  CO_TRY_LET(other_day_, co_await survey(q_, then, plan_, true));
  co_return co_await find_first_stored(*other_day_);
}

// Recounts one service without estimates. Returns false if its labels do not select all of its
// lines, for example because the service's name comes from a field in the text.
env::awaitable<result<bool>> change_search::count_fully(const std::string& service) {
  const auto rough = std::ranges::find(now_.services, service, &changes::service_counts::name);
  changes::probe its_streams;
  its_streams.where.push_back(std::string(derived_scope) + rough->condition());
  const result<query> q = query_of_probe(q_, its_streams);
  if (!q) co_return false;
  CO_TRY_LET(changes::overview full, co_await survey(*q, grid_, plan_, false));
  const auto exact = std::ranges::find(full.services, service, &changes::service_counts::name);
  const auto total = [](const auto& s) { return std::reduce(s->lines.begin(), s->lines.end()); };
  if (exact == full.services.end() || total(exact) < total(rough)) co_return false;
  *rough = std::move(*exact);
  now_.coarse = now_.coarse || full.coarse;
  estimated_.erase(service);
  co_return true;
}

env::awaitable<result<>> change_search::replace_estimates(const std::set<std::string>& services) {
  constexpr std::size_t one_by_one_max = 12;
  counted_fully_ += services.size();
  bool replaced = counted_fully_ <= one_by_one_max;
  for (auto service = services.begin(); replaced && service != services.end(); ++service) {
    CO_TRY_LET(replaced, co_await count_fully(*service));
  }
  if (replaced) co_return result<>{};
  estimated_.clear();
  CO_TRY_LET(now_, co_await survey(q_, grid_, plan_, false));
  co_return co_await find_first_stored(now_);
}

std::set<std::string> change_search::estimated_in(
    const std::vector<changes::finding>& findings) const {
  std::set<std::string> names;
  for (const changes::finding& f : findings) {
    names.insert(f.service);
    names.insert(f.services.begin(), f.services.end());
    names.insert(f.reporters.begin(), f.reporters.end());
    names.merge(estimated_in(f.symptoms));
    for (const changes::earlier_event& event : f.just_before) names.insert(event.service);
  }
  std::erase_if(names, [this](const std::string& name) { return !estimated_.contains(name); });
  return names;
}

// Evaluates the counts. Details are not fetched while any finding is based on estimates.
env::awaitable<result<changes::report>> change_search::judge_counts() {
  const changes::overview* const earlier = other_day_ ? &*other_day_ : nullptr;
  const auto choose = [&] { return changes::find_candidates(now_, earlier); };
  changes::candidates found = co_await env::offload(env_.loop, choose, env::lane::search);
  std::vector<changes::probe_counts> seen;
  const auto narrow = [&] { return changes::narrow_candidates(found, std::exchange(seen, {})); };
  while (found.is_preliminary) {
    CO_TRY_LET(seen, co_await look_at(found));
    found = co_await env::offload(env_.loop, narrow, env::lane::search);
  }
  const auto conclude = [&] { return changes::judge(now_, earlier, found, seen); };
  if (!estimated_.empty()) {
    changes::report rough = co_await env::offload(env_.loop, conclude, env::lane::search);
    if (!estimated_in(rough).empty()) co_return std::move(rough);
  }
  CO_TRY_LET(seen, co_await look_at(found));
  co_return co_await env::offload(env_.loop, conclude, env::lane::search);
}

env::awaitable<result<changes::report>> change_search::run(changes::baseline against) {
  CO_TRY(co_await survey_all(against));
  CO_TRY_LET(changes::report answer, co_await judge_counts());
  for (auto doubted = estimated_in(answer); !doubted.empty(); doubted = estimated_in(answer)) {
    CO_TRY(co_await replace_estimates(doubted));
    CO_TRY_LET(answer, co_await judge_counts());
  }
  answer.sampled = now_.sampled || (other_day_ && other_day_->sampled);
  answer.covered = *covered_;
  answer.stats = shown_stats(q_, stats_);
  co_return std::move(answer);
}

}  // namespace

env::awaitable<result<changes::report>> find_changes(env::environment env, query_services& queries,
                                                     changes::request asked, std::size_t memory) {
  const match_sources matches = queries.matches.as_one_query("changes", &asked.lines);
  query_reservation room(queries.slots.tables());
  const bool may_start = co_await room.start();
  if (may_start) {
    change_search first(env, matches, asked.lines, room, memory);
    auto answer = co_await first.run(asked.against);
    if (answer || answer.error().code != errc::busy) co_return std::move(answer);
  }
  CO_TRY(co_await room.wait());
  change_search again(env, matches, asked.lines, room, memory);
  co_return co_await again.run(asked.against);
}

}  // namespace oklog::node
