// Lets a blocking job share its CPU-heavy steps with the cores that nothing else is using.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>

namespace oklog::env {

// Threads with a lower priority than both jobs and searches.
class helper_pool {
 public:
  virtual ~helper_pool() = default;
  // The number of threads, which is one less than the number of cores.
  virtual unsigned threads() const = 0;
  // The task may start late or never. Any thread may call this.
  virtual void post(std::function<void()> task) = 0;
};

// The share of a helper pool that one job may use. By default, a job works alone.
struct job_helpers {
  helper_pool* pool = nullptr;
  unsigned threads = 0;
};

// Runs steps concurrently, and lets its owner collect them in order. The owner runs the steps that
// no helper has started, so a job also finishes on a busy machine or in the simulation. Only one
// thread may call the methods.
class work_queue {
 public:
  explicit work_queue(job_helpers helpers = {});
  ~work_queue();  // Calls clear().
  work_queue(const work_queue&) = delete;
  work_queue& operator=(const work_queue&) = delete;

  // Returns true if the owner must call finish_oldest() before it adds another step.
  bool is_full() const;
  // A step must not block. No helper is woken for a step that `is_small`.
  void add(std::function<void()> step, bool is_small = false);
  // Returns when the oldest step is done, and removes it. REQUIRES: the queue is not empty.
  void finish_oldest();
  // Waits for the running steps, and drops the others.
  void clear();

 private:
  struct state;
  job_helpers helpers_;
  std::shared_ptr<state> state_;  // A helper may start after the queue has been destroyed.
};

}  // namespace oklog::env
