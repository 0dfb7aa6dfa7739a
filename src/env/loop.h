// The real scheduler: one io_context, driven by the thread that calls run(), and a pool.
#pragma once

#include <boost/asio/io_context.hpp>

#include "env/thread_pool.h"
#include "oklog/env/scheduler.h"
#include "oklog/env/work_queue.h"

namespace oklog::env {

class real_loop final : public scheduler, private helper_pool {
 public:
  real_loop(unsigned pool_threads, unsigned cores);
  // Waits for the work that the pool is doing; what has not begun is dropped.
  ~real_loop() override;

  boost::asio::any_io_executor executor() override;
  std::unique_ptr<alarm> call_after(duration d, std::function<void()> what) override;
  awaitable<void> sleep(duration d) override;
  awaitable<void> run_on_pool(std::function<void()> work, lane on) override;
  unsigned pool_threads(lane on) const override {
    return on == lane::prompt ? pool_.threads_max() : searchers_.threads_max();
  }
  helper_pool& helpers() override { return *this; }

  boost::asio::io_context& context() { return context_; }

 private:
  unsigned threads() const override { return helpers_.threads_max(); }
  void post(std::function<void()> task) override { helpers_.post(std::move(task)); }

  boost::asio::io_context context_{1};
  // After the context, so that they are joined while results can still be posted there.
  thread_pool helpers_;  // Jobs post to it, so it must outlive the other pools.
  thread_pool pool_;
  thread_pool searchers_;
  thread_pool upkeepers_;
};

}  // namespace oklog::env
