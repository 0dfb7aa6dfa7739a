#include "node/query/range_search.h"

namespace oklog::node {

range_search::range_search(env::environment env, const query& q,
                           std::unique_ptr<block_supplier> supply, scan_options options,
                           const time_histogram* counts, batch_sink* sink)
    : env_(env),
      q_(q),
      erased_(q.erased),
      supply_(std::move(supply)),
      options_(std::move(options)),
      counts_(counts),
      sink_(sink) {
  options_.plan = make_scan_plan(q, counts, options_);
  options_.plan->report(stats_.profile);
}

env::awaitable<result<>> range_search::begin_span() {
  // The merge needs to know the search's position, even if the filters rule out every span.
  if (sink_ != nullptr && counts_ == nullptr && reached_) sink_->note_reached(*reached_);
  std::optional<block_supplier::span> next = co_await supply_->next(*options_.plan);
  const bool stopped = co_await env::is_cancelled();
  if (stopped) co_return fail(errc::cancelled, "the client has disconnected");
  query some = q_;
  std::vector<block_ref> blocks;
  if (next) {
    some.from = next->from;
    some.to = next->to;
    blocks = std::move(next->blocks);
    reached_ = q_.order == output_order::descending ? some.from : some.to;
  }
  some.count_only = false;
  some.erased = erased_;
  if (counts_ == nullptr && q_.limit != no_limit) some.limit = q_.limit - stats_.records_matched;
  const auto make_scan = [&] {
    if (counts_ == nullptr) {
      scan_.emplace(std::move(some), std::move(blocks), options_);
    } else {
      scan_.emplace(std::move(some), std::move(blocks), *counts_, options_);
      if (next && next->counted) scan_->add_counts(std::move(*next->counted));
    }
  };
  co_await env::offload(env_.loop, make_scan, env::lane::search);
  driver_ = supply_->drive(*scan_);
  co_return result<>{};
}

env::awaitable<void> range_search::stop_span() {
  if (!scan_->done()) scan_->stop();
  co_await driver_->finish();
}

void range_search::end_span() {
  covered_.add(scan_->covered());
  stats_.add(scan_->stats());
  driver_.reset();
  scan_.reset();
  at_limit_ = counts_ == nullptr && stats_.records_matched >= q_.limit;
}

void range_search::hide(erased_ptr list) {
  erased_ = std::move(list);
  if (scan_) scan_->hide(erased_);
}

answer_summary range_search::summary() const {
  answer_summary all{covered_, stats_};
  all.stats.add(supply_->stats());
  if (scan_) {
    all.covered.add(scan_->covered());
    all.stats.add(scan_->stats());
  }
  return all;
}

}  // namespace oklog::node
