#include "features/loki/node/pattern_search.h"

#include <algorithm>

#include "features/loki/routes/loki_answer.h"
#include "oklog/env/task_group.h"

namespace oklog::node {
namespace {

// The more time buckets a pattern table has, the fewer patterns fit in it. With
// `coarse_pattern_spans` buckets, the table can hold `shapes_counted_max` patterns.
constexpr std::uint64_t fine_pattern_spans = 1000;
constexpr std::uint64_t coarse_pattern_spans = 48;
constexpr std::uint64_t lines_sampled_at_each_end = 2500;
// Up to this many lines are fetched to find their detected_level. If there are more, the stores
// count them by oklog's own level, which is much faster but ignores rare labels such as `lvl`.
constexpr std::uint64_t lines_read_for_levels_max = 10'000;
constexpr duration example_lookup_time = std::chrono::seconds(2);

class pattern_search {
 public:
  pattern_search(env::environment env, const match_sources& matches,
                 const api::loki::patterns_request& q, std::size_t memory, table_budget& tables)
      : env_(env), matches_(matches), q_(q), memory_(memory), room_(tables) {}

  env::awaitable<result<std::string>> run();

 private:
  using record_taker = std::function<void(const record_view&, logql::pipeline_run& selected)>;

  std::uint64_t step_ms() const;
  histogram_axis axis_of(std::uint64_t spans) const;
  env::awaitable<result<>> count(query asked, histogram_axis axis);
  env::awaitable<result<bool>> try_count(const query& asked, histogram_axis axis);
  env::awaitable<result<coverage>> read(query asked, const record_taker& take,
                                        std::function<bool()> enough = {});
  env::awaitable<result<>> sample(logql::pattern_sampler& sampler);
  env::awaitable<result<>> read_levels(logql::pattern_sampler& sampler);
  env::awaitable<result<>> count_levels(logql::pattern_sampler& sampler);
  api::loki::warning_list warnings(std::uint64_t ungrouped) const;

  env::environment env_;
  const match_sources& matches_;
  const api::loki::patterns_request& q_;
  std::size_t memory_;
  query_reservation room_;
  time_histogram counts_;
  coverage covered_;
};

// The step is rounded up because the response has timestamps in whole seconds.
std::uint64_t pattern_search::step_ms() const {
  return static_cast<std::uint64_t>(std::chrono::ceil<std::chrono::seconds>(q_.step).count()) *
         1000;
}

// Returns about `spans` time buckets at most, whose width is the smallest multiple of the step.
histogram_axis pattern_search::axis_of(std::uint64_t spans) const {
  const std::uint64_t steps = api::loki::axis_in_steps(q_.lines.asked, step_ms()).buckets;
  return api::loki::axis_in_steps(q_.lines.asked, (steps + spans - 1) / spans * step_ms());
}

env::awaitable<result<>> pattern_search::count(query asked, histogram_axis axis) {
  CO_TRY(bind_formats(asked, matches_.formats()));
  CO_TRY_LET(const bool counted, co_await try_count(asked, axis));
  if (counted) co_return result<>{};
  counts_ = time_histogram();
  CO_TRY(co_await room_.wait());
  CO_TRY(co_await try_count(asked, axis));  // After wait(), this attempt has enough memory.
  co_return result<>{};
}

// Returns false if there was not enough memory for the table.
env::awaitable<result<bool>> pattern_search::try_count(const query& asked, histogram_axis axis) {
  count_question by_shapes;
  by_shapes.fields =
      std::make_shared<const grouping>(grouping::by_shapes(asked.extracted.formats()));
  counts_ = time_histogram(axis, room_.charged(std::move(by_shapes)));
  std::unique_ptr<match_source> matches;
  bool fits = true;
  const std::function<bool()> no_room = [&] {
    fits = room_.fits(counts_, matches ? matches->pending_counts() : nullptr);
    return !fits;
  };
  if (!q_.lines.exact) {  // The engine would also count streams that do not match.
    const record_taker add = [this](const record_view& r, logql::pipeline_run&) { counts_.add(r); };
    CO_TRY_LET(const coverage covered, co_await read(asked, add, no_room));
    if (fits) covered_.add(covered);
    co_return fits;
  }
  match_form form;
  form.counts = &counts_;
  matches = matches_.read(asked, std::move(form), memory_);
  const match_source::taker take = [&] { return matches->take_output(); };
  CO_TRY(co_await read_matches(*matches, take, env::lane::prompt, no_room));
  if (fits) covered_.add(matches->covered());
  co_return fits;
}

env::awaitable<result<coverage>> pattern_search::read(query asked, const record_taker& take,
                                                      std::function<bool()> enough) {
  const auto matches = matches_.read(asked, match_form(), memory_);
  logql::pipeline_run selector(q_.selector);
  const match_source::taker take_all = [&] {
    matches->take_records([&](const record_view& r) {
      if (selector.run(r)) take(r, selector);
      return true;
    });
    return std::string();
  };
  CO_TRY(co_await read_matches(*matches, take_all, env::lane::search, std::move(enough)));
  co_return matches->covered();
}

// A pattern without a sample line falls back to its example in the table, so the result stays
// complete even if a node fails during sampling.
env::awaitable<result<>> pattern_search::sample(logql::pattern_sampler& sampler) {
  const record_taker add = [&sampler](const record_view& r, logql::pipeline_run&) {
    sampler.add(r);
  };
  query some = q_.lines.asked;
  some.limit = lines_sampled_at_each_end;
  some.order = output_order::descending;
  CO_TRY(co_await read(some, add));
  if (counts_.total() <= some.limit && q_.lines.exact) co_return result<>{};
  some.order = output_order::ascending;
  CO_TRY(co_await read(some, add));
  const boot_time end = env_.clock.boot() + example_lookup_time;
  const std::vector<ulid> wanted = sampler.wanted_lines();
  some.ahead_ms = 0;
  for (const ulid& id : wanted) {
    if (env_.clock.boot() >= end) break;
    some.from = some.to = id;
    CO_TRY(co_await read(some, add));
  }
  co_return result<>{};
}

env::awaitable<result<>> pattern_search::read_levels(logql::pattern_sampler& sampler) {
  const histogram_axis& axis = counts_.axis();
  const record_taker assign = [&](const record_view& r, logql::pipeline_run& selected) {
    const std::uint64_t span = (r.id.ms() - axis.begin_ms) / axis.width_ms;
    const std::span<const logql::line_label> level = selected.labels();
    if (span >= axis.buckets || level.empty()) return;
    sampler.assign_level(level.front().value, r, static_cast<std::uint32_t>(span));
  };
  CO_TRY_LET(const coverage covered, co_await read(q_.lines.asked, assign));
  covered_.add(covered);
  co_return result<>{};
}

// A pattern table has only the most severe level of each pattern, so each level is counted again.
env::awaitable<result<>> pattern_search::count_levels(logql::pattern_sampler& sampler) {
  for (const api::loki::level_query& one : q_.of_levels) {
    if (!sampler.may_have_level(one.level)) continue;
    CO_TRY(co_await count(one.asked, counts_.axis()));
    const auto assign = [&] {
      sampler.assign_level(name(one.level), *counts_.table_as<shape_table>());
    };
    co_await env::offload(env_.loop, assign, env::lane::search);
  }
  co_return result<>{};
}

api::loki::warning_list pattern_search::warnings(std::uint64_t ungrouped) const {
  api::loki::warning_list all = api::loki::warnings_of(covered_);
  if (ungrouped > 0) {
    all.push_back(api::loki::partial_warning("there are too many distinct lines, so " +
                                             std::to_string(ungrouped) +
                                             " lines were not assigned to a pattern"));
  }
  if (counts_.axis().width_ms != step_ms()) {
    const auto width = static_cast<std::int64_t>(counts_.axis().width_ms);
    all.push_back("the step is too short for these patterns, so it was raised to " +
                  format_duration(std::chrono::milliseconds(width)));
  }
  return all;
}

env::awaitable<result<std::string>> pattern_search::run() {
  const histogram_axis fine = axis_of(fine_pattern_spans);
  const histogram_axis coarse = axis_of(coarse_pattern_spans);
  CO_TRY(co_await count(q_.lines.asked, fine));
  if (counts_.table_as<shape_table>()->ungrouped() > 0 && coarse.width_ms > fine.width_ms) {
    CO_TRY(co_await count(q_.lines.asked, coarse));
  }
  const std::uint64_t ungrouped = counts_.table_as<shape_table>()->ungrouped();
  std::optional<logql::pattern_sampler> sampler;
  const auto choose = [&] { sampler.emplace(std::move(*counts_.table_as<shape_table>())); };
  co_await env::offload(env_.loop, choose, env::lane::search);
  if (counts_.total() > 0) {
    CO_TRY(co_await sample(*sampler));
    if (q_.lines.exact && counts_.total() > lines_read_for_levels_max) {
      CO_TRY(co_await count_levels(*sampler));
    } else {
      CO_TRY(co_await read_levels(*sampler));
    }
  }
  api::loki::warning_list noted = warnings(ungrouped);
  CO_TRY(api::loki::check_complete(q_.by, noted));
  if (sampler->omitted_lines() > 0) {
    noted.push_back("only the " + std::to_string(logql::counted_patterns_max) +
                    " most frequent patterns are listed, which leaves out " +
                    std::to_string(sampler->omitted_lines()) + " lines");
  }
  const auto render = [&] { return q_.answer({sampler->patterns(), counts_.axis()}, noted); };
  co_return co_await env::offload(env_.loop, render, env::lane::search);
}

}  // namespace

env::awaitable<result<std::string>> search_patterns(env::environment env,
                                                    const match_sources& matches,
                                                    const api::loki::patterns_request& q,
                                                    std::size_t memory, table_budget& tables) {
  const match_sources timed = matches.as_one_query("loki-patterns");
  pattern_search search(env, timed, q, memory, tables);
  co_return co_await search.run();
}

}  // namespace oklog::node
