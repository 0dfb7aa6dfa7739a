#include "oklog/node/scan_driver.h"

#include <algorithm>

namespace oklog::node {
namespace {

// Smaller batches may well be all that a query with a limit needs.
constexpr std::uint64_t read_ahead_from_bytes = 1024 * 1024;
constexpr std::uint64_t fetched_block_bytes_min = 1024;  // what keeping one costs

}  // namespace

scan_driver::scan_driver(env::scheduler& loop, scan& s, env::lane on, block_supply* from)
    : loop_(loop),
      scan_(s),
      lane_(on),
      finished_piece_(loop),
      pieces_(loop),
      supply_(from),
      fetches_(loop) {}

env::awaitable<void> scan_driver::run_piece(scan_work work) {
  auto run = [&work] { work.run(); };
  co_await env::offload(loop_, run, lane_);
  --under_way_;
  finished_.push_back(std::move(work));
  finished_piece_.notify();
}

// One, or none.
std::vector<scan_work> scan_driver::next_piece() {
  if (supply_ == nullptr) return scan_.next_work(1);
  std::vector<scan_work> work;
  if (fetched_.empty()) return work;
  work.push_back(std::move(fetched_.front()));
  fetched_.pop_front();
  return work;
}

void scan_driver::begin_more() {
  if (batch_bytes_ >= read_ahead_from_bytes && fetched_.size() <= batch_pieces_) begin_fetch();
  const unsigned threads = loop_.pool_threads(lane_);
  while (under_way_ < threads && under_way_ + finished_.size() < 2 * threads) {
    std::vector<scan_work> work = next_piece();
    if (work.empty()) return;
    ++under_way_;
    pieces_.spawn(run_piece(std::move(work.front())));
  }
}

void scan_driver::begin_fetch() {
  if (supply_ == nullptr || !fetching_.empty()) return;
  const std::uint64_t wanted = supply_->batch_bytes();
  std::uint64_t bytes = 0;
  while (bytes < wanted) {
    std::vector<scan_work> work = scan_.next_work(1);
    if (work.empty()) break;
    for (const block_ref* const b : work.front().blocks()) {
      bytes += std::max(std::uint64_t{b->header_frame_bytes} + b->text_frame_bytes,
                        fetched_block_bytes_min);
    }
    fetching_.push_back(std::move(work.front()));
  }
  if (fetching_.empty()) return;
  batch_pieces_ = fetching_.size();
  batch_bytes_ = bytes;
  fetches_.spawn(fetch());
}

env::awaitable<void> scan_driver::fetch() {
  std::vector<block_ref*> blocks;
  for (scan_work& work : fetching_) {
    const std::vector<block_ref*> some = work.blocks();
    blocks.insert(blocks.end(), some.begin(), some.end());
  }
  co_await supply_->fetch(std::move(blocks));
  end_fetch();
  finished_piece_.notify();
}

void scan_driver::end_fetch() {
  for (scan_work& work : fetching_) fetched_.push_back(std::move(work));
  fetching_.clear();
}

// The pieces of a stopped scan read nothing, but they have to run before it is done.
env::awaitable<void> scan_driver::give_up_fetch() {
  fetches_.stop();
  co_await fetches_.join();
  end_fetch();
  if (fetched_.empty()) co_return;
  auto run = [this] {
    for (scan_work& work : fetched_) work.run();
  };
  co_await env::offload(loop_, run, lane_);
  for (scan_work& work : fetched_) finished_.push_back(std::move(work));
  fetched_.clear();
}

env::awaitable<void> scan_driver::advance() {
  if (supply_ != nullptr && scan_.stopped()) co_await give_up_fetch();
  begin_more();
  if (finished_.empty() && under_way_ == 0) begin_fetch();
  while (finished_.empty() && (under_way_ > 0 || !fetching_.empty())) {
    co_await finished_piece_.wait();
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    if (finished_.empty()) begin_more();
  }
  scan_.absorb(std::move(finished_));
  finished_.clear();
  begin_more();
}

env::awaitable<void> scan_driver::finish() {
  if (supply_ != nullptr) co_await give_up_fetch();
  co_await pieces_.join();
  scan_.absorb(std::move(finished_));
  finished_.clear();
}

}  // namespace oklog::node
