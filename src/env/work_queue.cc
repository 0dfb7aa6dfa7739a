#include "oklog/env/work_queue.h"

#include <condition_variable>
#include <deque>
#include <mutex>

namespace oklog::env {

struct work_queue::state {
  struct entry {
    std::function<void()> step;
    bool is_done = false;
  };

  // Returns false if all steps have started. The lock is released while the step runs.
  bool run_next(std::unique_lock<std::mutex>& lock) {
    if (started == entries.size()) return false;
    entry& next = entries[started++];
    lock.unlock();
    next.step();
    lock.lock();
    next.is_done = true;
    progress.notify_one();
    return true;
  }

  void help() {
    std::unique_lock lock(mutex);
    while (run_next(lock)) {
    }
    --helpers;
  }

  std::mutex mutex;
  std::condition_variable progress;
  std::deque<entry> entries;  // Only the owner adds and removes entries.
  std::size_t started = 0;    // Steps start in order, so these are the first entries.
  unsigned helpers = 0;       // The number of calls to help() that are waiting or running.
};

work_queue::work_queue(job_helpers helpers)
    : helpers_(helpers), state_(std::make_shared<state>()) {}

work_queue::~work_queue() {
  clear();
}

// With two steps for each thread, nobody has to wait for one slow step.
bool work_queue::is_full() const {
  const std::size_t threads = std::size_t{helpers_.threads} + 1;
  return state_->entries.size() >= (threads == 1 ? 1 : 2 * threads);
}

void work_queue::add(std::function<void()> step, bool is_small) {
  std::unique_lock lock(state_->mutex);
  state_->entries.push_back({std::move(step)});
  if (is_small || state_->helpers == helpers_.threads) return;
  ++state_->helpers;
  lock.unlock();
  helpers_.pool->post([shared = state_] { shared->help(); });
}

void work_queue::finish_oldest() {
  state& s = *state_;
  std::unique_lock lock(s.mutex);
  while (!s.entries.front().is_done) {
    if (!s.run_next(lock)) s.progress.wait(lock);
  }
  s.entries.pop_front();
  --s.started;
}

void work_queue::clear() {
  {
    const std::lock_guard lock(state_->mutex);
    state_->entries.resize(state_->started);
  }
  while (!state_->entries.empty()) finish_oldest();
}

}  // namespace oklog::env
