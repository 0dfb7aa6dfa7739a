#include "cmd/oklog/query/bucket_scan.h"

#include <algorithm>

#include "oklog/node/scan_driver.h"

namespace oklog::cmd {
namespace {

constexpr std::size_t context_records_at_once = 4096;
constexpr std::size_t context_bytes_at_once = std::size_t{64} * 1024 * 1024;

}  // namespace

bucket_scan::bucket_scan(env::environment e, bucket::object_search& objects, const query& q,
                         const answer_taker& take, time_histogram* counts)
    : env_(e),
      objects_(objects),
      q_(q),
      take_(take),
      counts_(counts == nullptr && q.count_only ? &total_ : counts) {
  if (counts_ == nullptr && q.context.wanted()) around_.emplace(q, near_);
}

env::awaitable<archive_answer> bucket_scan::run() {
  while (wanted_ && !has_enough()) {
    std::optional<bucket::search_range> span = co_await objects_.next_span();
    if (!span) break;
    co_await scan_span(std::move(*span));
  }
  if (counts_ == &total_)
    (void)take_.bytes(std::to_string(std::min(total_.total(), q_.limit)) + "\n");
  answer_.stats.add(objects_.stats());
  answer_.stats.nodes_queried = 1;
  answer_.covered.add(objects_.covered());
  if (answer_.stats.unlabelled) answer_.covered.add_unlabelled();
  if (context_cut_) {
    answer_.covered.add_missing(gap_kind::context_limit,
                                "some context lines were omitted because they are too large");
  }
  co_return std::move(answer_);
}

// When the result is a table of counts, the limit applies to its rows, not to matching lines.
bool bucket_scan::has_enough() const {
  if (counts_ != nullptr && counts_ != &total_) return counts_->full();
  return answer_.stats.records_matched >= q_.limit;
}

env::awaitable<void> bucket_scan::scan_span(bucket::search_range span) {
  span.q.count_only = false;
  if (counts_ == nullptr && q_.limit != no_limit) span.q.limit -= answer_.stats.records_matched;
  scan_options options;
  options.clock = &env_.clock;
  options.as_records = around_.has_value() || take_.records;
  std::optional<scan> s;
  if (counts_ != nullptr) {
    s.emplace(std::move(span.q), std::move(span.blocks), *counts_, options);
  } else {
    s.emplace(std::move(span.q), std::move(span.blocks), options);
  }
  node::scan_driver driver(env_.loop, *s, env::lane::search, &objects_);
  while (wanted_ && !s->done() && !s->counts().full()) {
    co_await driver.advance();
    if (around_) {
      wanted_ = co_await send_with_context(*s);
    } else {
      wanted_ = send_output(*s, take_);
    }
    const bool cancelled = co_await env::is_cancelled();
    wanted_ = wanted_ && !cancelled;
  }
  if (!s->done()) s->stop();
  co_await driver.finish();
  if (counts_ != nullptr) counts_->add(s->take_counts());
  answer_.stats.add(s->stats());
  answer_.covered.add(s->covered());
}

// Sends the matches with their context lines. Returns false if no more output is needed.
env::awaitable<bool> bucket_scan::send_with_context(scan& from) {
  for (bool more = true; more || from.has_output() || around_->waits();) {
    if (around_->waits()) co_await fetch_context();
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return false;
    std::string out;
    more = around_->take_from(from, out);
    if (!out.empty() && !take_.bytes(out)) co_return false;
  }
  co_return true;
}

// Fetches context lines. If they exceed the size limit, retries with half as many matches.
env::awaitable<void> bucket_scan::fetch_context() {
  const std::size_t least = around_->least_records();
  for (std::size_t records = std::max(context_records_at_once, least);;
       records = std::max(records / 2, least)) {
    const std::vector<neighbour_ask> asks = around_->asks(records);
    const bucket::found_neighbours found = co_await objects_.find_near(asks, context_bytes_at_once);
    const bool cancelled = co_await env::is_cancelled();
    if (found.cut && records > least && !cancelled) continue;
    context_cut_ = context_cut_ || found.cut;
    near_.begin_round(asks);
    near_.learn(found.records, found.stops);
    co_return;
  }
}

}  // namespace oklog::cmd
