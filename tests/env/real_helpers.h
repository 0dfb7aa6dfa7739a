// A helper pool with real threads, for tests of code that shares its work.
#pragma once

#include <atomic>

#include "env/thread_pool.h"
#include "oklog/env/work_queue.h"

namespace oklog::test {

class real_helpers final : public env::helper_pool {
 public:
  explicit real_helpers(unsigned threads) : pool_(threads, 0) {}

  unsigned threads() const override { return pool_.threads_max(); }
  void post(std::function<void()> task) override {
    ++posted_;
    pool_.post(std::move(task));
  }
  env::job_helpers share() { return {this, threads()}; }
  unsigned posted() const { return posted_; }

 private:
  env::thread_pool pool_;
  std::atomic<unsigned> posted_ = 0;
};

}  // namespace oklog::test
