// A thread pool that holds no more threads than it needs. Threads keep several MiB of buffers in
// thread-local variables, so the pool starts them on demand, prefers the one that worked last, and
// ends them after a while. Asio's pool starts all its threads at once and uses them in turn.
#pragma once

#include <chrono>
#include <condition_variable>
#include <deque>
#include <functional>
#include <list>
#include <mutex>
#include <thread>
#include <vector>

#include "oklog/base/time.h"

namespace oklog::env {

// A thread exits when it runs out of work, once this time has passed since its first task.
inline constexpr duration pool_thread_lifetime = std::chrono::seconds(20);

class thread_pool {
 public:
  // The threads' nice value is `niceness` above that of the caller, where the system allows it.
  thread_pool(unsigned threads_max, int niceness, duration lifetime = pool_thread_lifetime);
  // Waits for the running tasks, and drops those that have not started.
  ~thread_pool();
  thread_pool(const thread_pool&) = delete;
  thread_pool& operator=(const thread_pool&) = delete;

  // Tasks start in the order in which they are posted. If the system refuses to create even one
  // thread, the caller runs the task. Any thread may call this.
  void post(std::function<void()> task);
  // Prevents further tasks from starting.
  void stop();
  unsigned threads_max() const { return threads_max_; }

 private:
  struct worker {
    std::thread thread;
    std::condition_variable wakeup;
    bool is_idle = false;
  };
  using worker_handle = std::list<worker>::iterator;

  bool start_thread();
  void run(worker_handle self);
  void serve(worker& self, std::unique_lock<std::mutex>& lock);

  unsigned threads_max_;
  int priority_;
  duration lifetime_;
  std::mutex mutex_;
  std::deque<std::function<void()>> tasks_;
  std::list<worker> workers_;
  std::vector<worker*> idle_;  // The last one worked most recently.
  std::thread exited_;         // Each thread that exits joins the previous one.
  std::condition_variable all_exited_;
  bool stopped_ = false;
};

}  // namespace oklog::env
