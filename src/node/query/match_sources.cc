#include "node/query/match_sources.h"

#include <utility>

#include "node/coverage/own_gaps.h"
#include "node/query/cluster_answer.h"
#include "node/query/data_searcher.h"
#include "oklog/env/task_group.h"

namespace oklog::node {

namespace {

// Runs the timer only while the caller waits for the search. The time that the caller spends
// waiting for its client, or for new lines, therefore does not make a query slow.
class timed_matches final : public match_source {
 public:
  timed_matches(std::unique_ptr<match_source> inner, std::shared_ptr<query_timer> timer,
                shortcut_set plan, std::optional<coverage_gap> gap)
      : inner_(std::move(inner)), timer_(std::move(timer)), plan_(plan), gap_(std::move(gap)) {}

  env::awaitable<void> open() override {
    timer_->start();
    co_await inner_->open();
    timer_->stop();
    unreported_ = true;
  }
  env::awaitable<query_stats> estimate() override {
    timer_->start();
    query_stats expected = co_await inner_->estimate();
    timer_->stop();
    co_return expected;
  }
  env::awaitable<result<std::string>> step(const taker& take, env::lane on) override {
    timer_->start();
    result<std::string> piece = co_await inner_->step(take, on);
    timer_->stop();
    co_return std::move(piece);
  }
  env::awaitable<void> finish() override {
    timer_->start();
    co_await inner_->finish();
    timer_->stop();
    if (std::exchange(unreported_, false)) timer_->add(*inner_);
  }
  // The plans of the sources would reveal which of them had data, so this node's plan is shown.
  query_stats stats() const override {
    query_stats all = inner_->stats();
    const shortcut_set reported = std::exchange(all.profile.planned, plan_);
    for (const shortcut s :
         {shortcut::store_totals, shortcut::deferred_requests, shortcut::cached_catalogs}) {
      if (reported.has(s)) all.profile.planned.add(s);
    }
    return all;
  }

  bool done() const override { return inner_->done(); }
  std::string take_output() override { return inner_->take_output(); }
  void take_records(const std::function<bool(const record_view&)>& fn) override {
    inner_->take_records(fn);
  }
  const time_histogram* pending_counts() const override { return inner_->pending_counts(); }
  coverage answered() const override { return with_gap(inner_->answered()); }
  coverage covered() const override { return with_gap(inner_->covered()); }

 private:
  coverage with_gap(coverage c) const {
    if (gap_) c.add_missing(*gap_);
    return c;
  }

  std::unique_ptr<match_source> inner_;
  std::shared_ptr<query_timer> timer_;
  const shortcut_set plan_;
  const std::optional<coverage_gap> gap_;  // This gap was known before the search began.
  bool unreported_ = false;
};

// A caller that aggregates the matches or takes them as records may read any field.
bool may_use_fields(const query& q, const match_form& form) {
  if (q.extracted.formats().is_forced()) return false;
  return !q.where.fields().empty() || (!q.count_only && !form.packer);
}

}  // namespace

match_sources match_sources::as_one_query(std::string_view kind, const query* q) const {
  match_sources copy = *this;
  copy.timer_ = std::make_shared<query_timer>(slow_, kind);
  if (q != nullptr) copy.timer_->describe(*q, nullptr);
  copy.timer_->start();
  return copy;
}

std::unique_ptr<match_source> match_sources::read(const query& q, match_form form,
                                                  std::size_t memory, api::breadth b) const {
  auto timer = timer_ ? timer_ : std::make_shared<query_timer>(slow_, "");
  timer->describe(q, form.counts);
  scan_options options = local_.searcher().scan_options_for(memory);
  options.packer = form.packer;
  query_profile own;
  scan_plan(q, form.counts, options).report(own);
  std::optional<coverage_gap> gap;
  if (b == api::breadth::cluster && local_.may_lack_formats() && may_use_fields(q, form)) {
    gap = missing_formats_gap(members_.self());
  }
  std::unique_ptr<match_source> matches;
  // With one source there is nothing to merge, and the matches need not be copied.
  if (b == api::breadth::this_node || (local_.alone() && local_.can_read_directly(q))) {
    matches = local_.read(q, std::move(form), memory, b);
  } else {
    matches = std::make_unique<cluster_answer>(env_, members_, q, std::move(form), memory, local_);
  }
  return std::make_unique<timed_matches>(std::move(matches), std::move(timer), own.planned,
                                         std::move(gap));
}

env::awaitable<result<>> read_matches(match_source& matches, const match_source::taker& take,
                                      env::lane on, std::function<bool()> enough) {
  co_await matches.open();
  bool stopped = co_await env::is_cancelled();
  while (!stopped && !matches.done() && !(enough && enough())) {
    const auto piece = co_await matches.step(take, on);
    stopped = co_await env::is_cancelled();
    stopped = stopped || !piece;
  }
  co_await matches.finish();
  if (stopped) co_return fail(errc::cancelled, "the search was stopped");
  co_return result<>{};
}

bool is_full(const time_histogram& counts, const match_source& matches) {
  const time_histogram* const pending = matches.pending_counts();
  return counts.full() || (pending != nullptr && pending->full());
}

}  // namespace oklog::node
