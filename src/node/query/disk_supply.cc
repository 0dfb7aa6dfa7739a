#include "node/query/disk_supply.h"

#include <algorithm>
#include <iterator>

#include "oklog/store/select.h"

namespace oklog::node {
namespace {

constexpr std::size_t selected_at_once = 8;  // segments whose filters are read in one job

// Selects the blocks that the filters of the segments do not rule out. Several threads take a few
// segments at a time, so that progress is visible and other queries get their turn.
class block_selector {
 public:
  block_selector(env::environment env, const query& q, const std::vector<segment_ptr>& all,
                 batch_sink* sink)
      : env_(env),
        q_(q),
        literals_(needed::of(*q.match)),
        all_(all),
        sink_(sink),
        found_((all.size() + selected_at_once - 1) / selected_at_once) {}

  env::awaitable<selection> run() {
    const std::size_t threads = env_.loop.pool_threads(env::lane::search);
    std::vector<env::awaitable<void>> asking;
    while (asking.size() < std::min(threads, found_.size())) asking.push_back(ask());
    co_await env::all(env_.loop, std::move(asking));
    selection all;
    for (selection& some : found_) {
      all.blocks.insert(all.blocks.end(), some.blocks.begin(), some.blocks.end());
      std::move(some.damaged_filters.begin(), some.damaged_filters.end(),
                std::back_inserter(all.damaged_filters));
      all.stats.add(some.stats);
    }
    co_return all;
  }

 private:
  env::awaitable<void> ask() {
    while (next_ < found_.size()) {
      const std::size_t piece = next_++;
      const auto choose = [this, piece] { found_[piece] = select(piece * selected_at_once); };
      co_await env::offload(env_.loop, choose, env::lane::search);
      if (sink_ != nullptr) sink_->note_progress();
      const bool stopped = co_await env::is_cancelled();
      if (stopped) break;
    }
  }

  selection select(std::size_t at) const {
    const boot_time begun = env_.clock.boot();
    const auto first = all_.begin() + static_cast<std::ptrdiff_t>(at);
    const std::size_t n = std::min(selected_at_once, all_.size() - at);
    selection s = select_blocks(q_, literals_, {first, first + static_cast<std::ptrdiff_t>(n)});
    s.stats.plan_time = env_.clock.boot() - begun;
    return s;
  }

  env::environment env_;
  const query& q_;
  needed literals_;
  const std::vector<segment_ptr>& all_;
  batch_sink* sink_;
  std::vector<selection> found_;
  std::size_t next_ = 0;
};

}  // namespace

disk_supply::disk_supply(env::environment env, const query& q, const pinned_data& p,
                         std::size_t blocks_at_once, batch_sink* sink,
                         damage_report on_damaged_filters)
    : env_(env),
      q_(q),
      pinned_(p),
      sink_(sink),
      on_damaged_filters_(std::move(on_damaged_filters)),
      parts_(divide_time(q, p.stored.segments, blocks_at_once)) {}

env::awaitable<std::optional<span_supply::span>> disk_supply::next() {
  const time_part& part = parts_[next_++];
  query some = q_;
  some.from = part.from;
  some.to = part.to;
  block_selector selector(env_, some, part.segments, sink_);
  selection chosen = co_await selector.run();
  chosen.blocks.insert(chosen.blocks.end(), pinned_.unconsumed.begin(), pinned_.unconsumed.end());
  for (const error& e : chosen.damaged_filters) on_damaged_filters_(e);
  stats_.add(chosen.stats);
  co_return span{part.from, part.to, std::move(chosen.blocks)};
}

std::unique_ptr<scan_driver> disk_supply::drive(scan& s) {
  return std::make_unique<scan_driver>(env_.loop, s);
}

}  // namespace oklog::node
