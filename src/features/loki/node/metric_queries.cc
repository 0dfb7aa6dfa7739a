#include "features/loki/node/metric_queries.h"

#include <atomic>
#include <vector>

#include "features/loki/logql/engine/engine_question.h"
#include "features/loki/routes/loki_answer.h"
#include "oklog/env/event.h"
#include "oklog/env/task_group.h"
#include "oklog/env/time_zones.h"
#include "oklog/query/series_counts.h"

namespace oklog::node {

namespace {

error refusal_of_series(series_refusal why) {
  if (why == series_refusal::long_key) {
    return fail(errc::invalid, "the labels of one series are longer than " +
                                   std::to_string(series_key_bytes_max / 1024) +
                                   " KiB. Group by fewer labels");
  }
  return fail(errc::busy,
              "the query needs more memory than a node currently has available. Try again later, "
              "or use a shorter range, a longer step or fewer series");
}

}  // namespace

// Runs one metric query, from planning to the JSON response.
class metric_queries::job {
 public:
  job(const metric_queries& owner, const api::loki::metric_request& q)
      : owner_(owner), env_(owner.env_), q_(q), evaluated_(env_.loop) {}

  // `memory` is the budget for buffered matches.
  env::awaitable<result<std::string>> run(std::size_t memory) {
    begun_ = env_.clock.boot();
    const match_sources sources = owner_.matches_.as_one_query("loki-metric");
    // The pool needs a copy of the formats, because they may change meanwhile.
    const auto make_plan = [this, formats = sources.formats()] { return plan(formats); };
    CO_TRY(co_await env::offload(env_.loop, make_plan));
    for (range_count& one : ranges_) {
      CO_TRY(co_await count(sources, one, memory));
      const series_counts& found = *one.counts.table_as<series_counts>();
      if (found.refusal() != series_refusal::none) co_return refusal_of_series(found.refusal());
      if (found.full()) break;  // evaluate() reports the exceeded limit.
    }
    co_await env::both(env_.loop, pass_on_cancellation(), evaluate_on_pool());
    co_return std::move(answer_);
  }

 private:
  struct range_count {
    std::optional<query> lines;  // Nullopt if no stored line can lie in a window.
    time_histogram counts;
    std::string warning = {};  // See engine_query::warning.
  };

  // Runs on the thread pool because it compiles regexes. Validates the query before reading data.
  result<> plan(const format_set& formats) {
    TRY_LET(plan_, logql::metric_plan::make(q_.expression, q_.times));
    const logql::request_context context{q_.by.tenants, q_.by.now.time_since_epoch().count(),
                                         q_.by.accepts_cut, format_choice(formats)};
    env::time_zones zones(env_.fs);
    const logql::zone_finder find_zone = [&zones](std::string_view name) {
      return zones.named(name);
    };
    for (const logql::sample_request& question : plan_.questions()) {
      count_question asked{.memory = owner_.budget_};
      TRY_LET(asked.series, logql::make_series_question(question, context, find_zone));
      ranges_.push_back({std::nullopt, time_histogram({}, std::move(asked))});
      range_count& one = ranges_.back();
      const std::vector<std::int64_t>& edges = question.axis.edges;
      if (edges.empty() || edges.back() <= 0) continue;
      // Start 1 ms early, because such lines may fall in the first bucket (see counted_ms()).
      TRY_LET(api::loki::engine_query lines,
              api::loki::to_engine_query(q_.by, question.range.lines, edges.front() - 1,
                                         edges.back() - 1));
      TRY(bind_formats(lines.asked, formats));
      one.lines = std::move(lines.asked);
      one.warning = std::move(lines.warning);
      one.lines->bare = true;
    }
    return {};
  }

  env::awaitable<result<>> count(const match_sources& sources, range_count& one,
                                 std::size_t memory) {
    if (!one.lines) co_return result<>{};
    match_form form;
    form.counts = &one.counts;
    const auto matches = sources.read(*one.lines, std::move(form), memory);
    const match_source::taker take = [&] { return matches->take_output(); };
    const std::function<bool()> hopeless = [&] { return is_full(one.counts, *matches); };
    CO_TRY(co_await read_matches(*matches, take, env::lane::prompt, hopeless));
    covered_.add(matches->covered());
    stats_.add(shown_stats(*one.lines, matches->stats()));
    co_return result<>{};
  }

  // Work on the thread pool cannot be interrupted, so cancellation sets a flag that it checks.
  env::awaitable<void> pass_on_cancellation() {
    while (!finished_ && !cancelled_) {
      co_await evaluated_.wait();
      cancelled_ = co_await env::is_cancelled();
    }
  }

  env::awaitable<void> evaluate_on_pool() {
    const auto work = [this] { return evaluate(); };
    answer_ = co_await env::offload(env_.loop, work, env::lane::search);
    finished_ = true;
    evaluated_.notify();
  }

  result<std::string> evaluate() {
    std::vector<const series_table*> tables;
    tables.reserve(ranges_.size());
    for (const range_count& one : ranges_)
      tables.push_back(&one.counts.table_as<series_counts>()->table());
    TRY_LET(const logql::metric_result found,
            plan_.evaluate(tables, q_.by.accepts_cut, &cancelled_));
    const api::loki::warning_list warnings = warnings_about(found);
    TRY(api::loki::check_complete(q_.by, warnings));
    ranges_.clear();
    std::string json;
    logql::append_result_json(json, found);
    const api::loki::response_cost cost{stats_, env_.clock.boot() - begun_, found.all.size()};
    return api::loki::result_answer(json, cost, warnings);
  }

  api::loki::warning_list warnings_about(const logql::metric_result& found) const {
    api::loki::warning_list warnings = api::loki::warnings_of(covered_);
    for (const range_count& one : ranges_) {
      const bool is_new = std::ranges::count(warnings, api::loki::result_warning(one.warning)) == 0;
      if (!one.warning.empty() && is_new) warnings.emplace_back(one.warning);
    }
    const auto unlabelled = [](const range_count& one) {
      return one.counts.table_as<series_counts>()->unlabelled();
    };
    if (std::ranges::any_of(ranges_, unlabelled)) {
      warnings.emplace_back(
          "the labels of some lines are unknown, so those lines are counted with only the 'topic' "
          "label");
    }
    if (found.cut) {
      // Logs Drilldown looks for these words in warnings, but for "maximum of series" in errors.
      warnings.push_back("maximum number of series (" + std::to_string(logql::series_max) +
                         ") reached for a single query; returning partial results");
    }
    return warnings;
  }

  const metric_queries& owner_;
  env::environment env_;
  const api::loki::metric_request& q_;
  boot_time begun_;
  logql::metric_plan plan_;
  std::vector<range_count> ranges_;  // One per element of plan_.questions().
  coverage covered_;
  query_stats stats_;
  env::event evaluated_;
  bool finished_ = false;
  std::atomic<bool> cancelled_ = false;
  result<std::string> answer_ = fail(errc::cancelled, "the query was stopped");
};

env::awaitable<result<>> metric_queries::answer_metric(const api::loki::metric_request& q,
                                                       http::responder& out) {
  job one(*this, q);
  const request_runner::work work = [&one](std::size_t memory) { return one.run(memory); };
  co_return co_await runner_.answer(out, work);
}

}  // namespace oklog::node
