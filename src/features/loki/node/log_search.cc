#include "features/loki/node/log_search.h"

#include <algorithm>

#include "features/loki/routes/loki_answer.h"
#include "oklog/env/task_group.h"
#include "oklog/env/time_zones.h"

namespace oklog::node {
namespace {

// The first query requests this many extra records, to include all of the last millisecond.
constexpr std::uint64_t spare_records = 32;
constexpr std::uint64_t round_growth = 16;
constexpr std::uint64_t limited_round_max = 50'000;  // A query for more records has no limit.

constexpr std::size_t pipeline_threads_max = 16;
constexpr std::size_t thread_bytes_least = std::size_t{64} * 1024;  // Bytes of records per thread.
constexpr std::size_t thread_bytes_max = std::size_t{1024} * 1024;

logql::first_lines::options lines_wanted_by(const api::loki::log_query_request& q,
                                            std::size_t memory) {
  return {.start_ns = q.range.start.time_since_epoch().count(),
          .end_ns = q.range.end.time_since_epoch().count(),
          .forward = q.forward,
          .limit = q.limit,
          .bytes_max = std::max(memory, log_answer_bytes_least)};
}

}  // namespace

result<compiled_logs> compiled_logs::make(const api::loki::log_query_request& q,
                                          env::filesystem& fs, const format_set& formats) {
  logql::pipeline_options options;
  options.tenants = q.by.tenants;
  options.now_ns = q.by.now.time_since_epoch().count();
  options.zones = [&fs](std::string_view name) { return env::time_zones(fs).named(name); };
  options.formats = format_choice(formats);
  TRY_LET(logql::pipeline stages, logql::pipeline::make(q.lines, options));
  TRY_LET(api::loki::engine_query engine, api::loki::to_engine_query(q.by, q.lines, q.range));
  return compiled_logs{std::move(stages), std::move(engine)};
}

log_search::log_search(env::scheduler& loop, const match_sources& matches,
                       const api::loki::log_query_request& q, const compiled_logs& compiled,
                       std::size_t memory)
    : loop_(loop),
      matches_(matches.as_one_query("loki-lines")),
      q_(q),
      compiled_(compiled),
      memory_(memory),
      threads_(
          std::clamp<std::size_t>(loop.pool_threads(env::lane::search), 1, pipeline_threads_max)),
      first_(lines_wanted_by(q, memory)) {}

env::awaitable<result<found_lines>> log_search::run() {
  query asked = compiled_.engine.asked;
  asked.order = q_.forward ? output_order::ascending : output_order::descending;
  asked.limit = q_.limit + q_.limit / 8 + spare_records;
  while (true) {
    const std::uint64_t taken_before = taken_ - to_skip_;
    CO_TRY(co_await read(asked));
    if (is_complete() || taken_ - taken_before < asked.limit) break;
    (q_.forward ? asked.from : asked.to) = last_id_;
    to_skip_ = with_last_id_;
    asked.limit *= round_growth;
    if (asked.limit > limited_round_max) asked.limit = no_limit;
  }
  const auto finishing = [this] { return finish(); };
  co_return co_await env::offload(loop_, finishing);
}

env::awaitable<result<>> log_search::read(const query& asked) {
  const auto matches = matches_.read(asked, match_form(), memory_);
  const match_source::taker taker = [&] {
    matches->take_records([this](const record_view& r) { return take(r); });
    return std::string();
  };
  co_await matches->open();
  bool stopped = co_await env::is_cancelled();
  while (!stopped && !matches->done() && !is_complete()) {
    const auto stepped = co_await matches->step(taker, env::lane::prompt);
    co_await filter_taken();
    stopped = co_await env::is_cancelled();
    stopped = stopped || !stepped;
  }
  co_await matches->finish();
  if (stopped) co_return fail(errc::cancelled, "the search was stopped");
  covered_.add(matches->covered());
  stats_.add(matches->stats());
  co_return result<>{};
}

// Buffers a record on the thread pool. Returns false once the result or the buffer is full.
bool log_search::take(const record_view& r) {
  const bool same_id = taken_ > 0 && r.id == last_id_;
  if (same_id && to_skip_ > 0) {
    --to_skip_;
    return true;
  }
  to_skip_ = 0;
  with_last_id_ = same_id ? with_last_id_ + 1 : 1;
  last_id_ = r.id;
  ++taken_;
  if (first_.wants(logql::line_position::of(r.id))) waiting_.add(r);
  return !is_complete() && waiting_.bytes() < threads_ * thread_bytes_max;
}

env::awaitable<void> log_search::filter_taken() {
  const std::size_t records = waiting_.size();
  if (records == 0) co_return;
  const std::size_t parts = std::min(threads_, waiting_.bytes() / thread_bytes_least + 1);
  while (workers_.size() < parts) {
    workers_.push_back({logql::pipeline_run(compiled_.stages), first_.branch()});
  }
  std::vector<env::awaitable<void>> filtering;
  filtering.reserve(parts);
  for (std::size_t i = 0; i < parts; ++i) {
    workers_[i].found = first_.branch();
    filtering.push_back(
        filter_on_pool(workers_[i], records * i / parts, records * (i + 1) / parts));
  }
  co_await env::all(loop_, std::move(filtering));
  for (std::size_t i = 0; i < parts; ++i) first_.merge(std::move(workers_[i].found));
  waiting_.clear();
}

env::awaitable<void> log_search::filter_on_pool(worker& w, std::size_t begin, std::size_t end) {
  const auto filtering = [&] { filter(w, begin, end); };
  co_await env::offload(loop_, filtering, env::lane::search);
}

void log_search::filter(worker& w, std::size_t begin, std::size_t end) const {
  for (std::size_t i = begin; i < end; ++i) {
    const record_view r = waiting_[i];
    if (!w.found.wants(logql::line_position::of(r.id)) || !w.stages.run(r)) continue;
    w.found.add(logql::encode_line(q_.encoding, r.id, w.stages));
    w.unlabelled = w.unlabelled || r.labels == nullptr;
  }
}

found_lines log_search::finish() {
  const bool was_cut = first_.was_cut();
  found_lines found{first_.take(), api::loki::warnings_of(covered_),
                    shown_stats(compiled_.engine.asked, stats_)};
  if (!compiled_.engine.warning.empty()) found.warnings.emplace_back(compiled_.engine.warning);
  const std::string count = std::to_string(found.lines.size());
  if (was_cut) {
    found.warnings.push_back(
        "the result is too large and was truncated after " + count +
        " lines. To get the rest, query again from the timestamp of the last line");
  }
  if (std::ranges::any_of(workers_, &worker::unlabelled)) {
    found.warnings.emplace_back(
        "the labels of some lines are unknown, so those lines are shown with only their topic");
  }
  if (q_.interval == duration::zero()) return found;
  // As in Loki, the limit is applied before the `interval` parameter removes lines.
  if (found.lines.size() == q_.limit) {
    found.warnings.push_back("the interval was applied to the first " + count +
                             " lines only. Raise the limit to cover more of the range");
  }
  logql::thin_out(found.lines, q_.interval);
  return found;
}

}  // namespace oklog::node
