#include "env/thread_pool.h"

#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <optional>
#include <system_error>
#include <utility>

namespace oklog::env {
namespace {

id_t own_thread_id() {
  return static_cast<id_t>(::syscall(SYS_gettid));
}

}  // namespace

thread_pool::thread_pool(unsigned threads_max, int niceness, duration lifetime)
    : threads_max_(threads_max),
      priority_(::getpriority(PRIO_PROCESS, own_thread_id()) + niceness),
      lifetime_(lifetime) {}

thread_pool::~thread_pool() {
  stop();
  std::unique_lock lock(mutex_);
  all_exited_.wait(lock, [this] { return workers_.empty(); });
  lock.unlock();
  if (exited_.joinable()) exited_.join();
}

void thread_pool::stop() {
  const std::lock_guard lock(mutex_);
  stopped_ = true;
  for (worker* const sleeper : idle_) sleeper->wakeup.notify_one();
}

void thread_pool::post(std::function<void()> task) {
  std::unique_lock lock(mutex_);
  if (!idle_.empty()) {
    idle_.back()->is_idle = false;
    idle_.back()->wakeup.notify_one();
    idle_.pop_back();
  } else if (!stopped_ && workers_.size() < threads_max_ && !start_thread() && workers_.empty()) {
    lock.unlock();
    task();
    return;
  }
  tasks_.push_back(std::move(task));
}

// REQUIRES: the lock is held.
bool thread_pool::start_thread() {
  const auto added = workers_.emplace(workers_.end());
  try {
    added->thread = std::thread([this, added] { run(added); });
  } catch (const std::system_error&) {
    workers_.erase(added);
    return false;
  }
  return true;
}

void thread_pool::run(worker_handle self) {
  (void)::setpriority(PRIO_PROCESS, own_thread_id(), priority_);
  std::unique_lock lock(mutex_);
  // The last thread leaves a successor, so that the pool still works at the limit on threads.
  do {
    serve(*self, lock);
  } while (!stopped_ && workers_.size() == 1 && !start_thread());
  std::thread previous = std::exchange(exited_, std::move(self->thread));
  workers_.erase(self);
  if (workers_.empty()) all_exited_.notify_all();
  lock.unlock();
  if (previous.joinable()) previous.join();
}

// Returns when the pool has stopped, or when the thread is old and there is nothing to do.
void thread_pool::serve(worker& self, std::unique_lock<std::mutex>& lock) {
  std::optional<std::chrono::steady_clock::time_point> deadline;
  const auto is_needed = [&] { return stopped_ || !self.is_idle; };
  while (!stopped_) {
    if (!tasks_.empty()) {
      std::function<void()> task = std::move(tasks_.front());
      tasks_.pop_front();
      lock.unlock();
      if (!deadline) deadline = std::chrono::steady_clock::now() + lifetime_;
      task();
      task = nullptr;
      lock.lock();
      continue;
    }
    self.is_idle = true;
    idle_.push_back(&self);
    if (deadline) {
      (void)self.wakeup.wait_until(lock, *deadline, is_needed);
    } else {
      self.wakeup.wait(lock, is_needed);
    }
    if (!self.is_idle) continue;
    std::erase(idle_, &self);
    return;
  }
}

}  // namespace oklog::env
