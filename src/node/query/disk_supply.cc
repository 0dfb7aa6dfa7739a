#include "node/query/disk_supply.h"

#include <algorithm>
#include <atomic>
#include <deque>

namespace oklog::node {
namespace {

// Selects blocks from a list of files on several threads.
class parallel_selection {
 public:
  parallel_selection(env::environment env, const std::vector<segment_ptr>& files,
                     const std::vector<block_ref>& unconsumed, batch_sink* sink)
      : env_(env), files_(files), unconsumed_(unconsumed), sink_(sink) {}

  env::awaitable<selection> run(const scan_plan& plan, const needed& literals) {
    constexpr std::size_t files_per_thread_min = 8;
    const auto find_disjoint = [this] { disjoint_ = find_disjoint_files(files_, unconsumed_); };
    disjoint_.resize(files_.size());
    if (plan.accepts(batch_kind::groups) && !files_.empty())
      co_await env::offload(env_.loop, find_disjoint, env::lane::search);
    const std::size_t threads = env_.loop.pool_threads(env::lane::search);
    std::deque<file_selector> selectors;
    std::vector<env::awaitable<void>> workers;
    while (workers.size() < threads && workers.size() * files_per_thread_min < files_.size())
      workers.push_back(work(selectors.emplace_back(plan, literals)));
    co_await env::all(env_.loop, std::move(workers));
    selection all;
    const auto gather = [&] {
      for (file_selector& one : selectors) all.add(one.take());
    };
    if (!files_.empty()) co_await env::offload(env_.loop, gather, env::lane::search);
    co_return std::move(all);
  }

 private:
  env::awaitable<void> work(file_selector& selector) {
    const auto job = [this, &selector] { select_some(selector); };
    while (next_ < files_.size()) {
      co_await env::offload(env_.loop, job, env::lane::search);
      if (sink_ != nullptr) sink_->note_progress();
      const bool stopped = co_await env::is_cancelled();
      if (stopped) break;
    }
  }

  // Each job is short, so that progress is reported and other queries can run.
  void select_some(file_selector& selector) {
    constexpr std::size_t files_max = 128;
    constexpr std::size_t files_at_once = 8;  // Neighbouring files usually share their labels.
    const boot_time until = env_.clock.boot() + std::chrono::milliseconds(5);
    for (std::size_t done = 0; done < files_max && env_.clock.boot() < until;
         done += files_at_once) {
      const std::size_t begin = next_.fetch_add(files_at_once);
      const std::size_t end = std::min(begin + files_at_once, files_.size());
      for (std::size_t i = begin; i < end; ++i) selector.add(*files_[i], disjoint_[i]);
    }
  }

  env::environment env_;
  const std::vector<segment_ptr>& files_;
  const std::vector<block_ref>& unconsumed_;
  batch_sink* sink_;
  std::vector<bool> disjoint_;
  std::atomic<std::size_t> next_ = 0;
};

}  // namespace

disk_supply::disk_supply(env::environment env, const query& q, const pinned_data& p,
                         std::size_t blocks_at_once, batch_sink* sink,
                         damage_report on_damaged_filters)
    : env_(env),
      literals_(needed::of(*q.match)),
      blocks_at_once_(blocks_at_once),
      pinned_(p),
      sink_(sink),
      on_damaged_filters_(std::move(on_damaged_filters)) {}

env::awaitable<std::optional<block_supplier::span>> disk_supply::next(const scan_plan& plan) {
  if (next_ == 0) {
    const bool growing = plan.uses(shortcut::growing_ranges);
    parts_ = divide_time(plan.q, pinned_.stored.segments, blocks_at_once_, growing);
    if (growing && parts_.size() > 1) stats_.profile.note(shortcut::growing_ranges, 1);
  }
  const time_part& part = parts_[next_++];
  parallel_selection selecting(env_, part.segments, pinned_.unconsumed, sink_);
  selection chosen = co_await selecting.run(plan, literals_);
  for (const block_ref& ref : pinned_.unconsumed) {
    const bool in_part = part.from <= ref.max && ref.min <= part.to;
    if (in_part || parts_.size() == 1) chosen.blocks.push_back(ref);
  }
  for (const error& e : chosen.damaged_filters) on_damaged_filters_(e);
  stats_.add(chosen.stats);
  co_return span{part.from, part.to, std::move(chosen.blocks), std::move(chosen.counted)};
}

std::unique_ptr<scan_driver> disk_supply::drive(scan& s) {
  return std::make_unique<scan_driver>(env_.loop, s);
}

}  // namespace oklog::node
