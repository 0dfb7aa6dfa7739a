// Detects and restores segment files that another program deletes while the store is running. The
// store keeps its files open, so it can read and copy them until it stops. If it is restarted
// first, it reports the files as missing (see store/segment_list.h). Use this class only on the
// event loop thread.
#pragma once

#include <vector>

#include "oklog/env/env.h"
#include "oklog/store/store_log.h"

namespace oklog::node {

class deleted_files {
 public:
  // `log` must outlive this object.
  deleted_files(env::environment env, store_log& log) : env_(env), log_(log) {}

  // Checks and restores the files every few seconds until the task is cancelled.
  env::awaitable<void> run();
  // Checks that each live segment's file exists. Logs an error if more are missing than before.
  env::awaitable<void> check();
  // Returns the live segments whose files were missing at the last check.
  const std::vector<segment_ptr>& found() const { return found_; }
  struct restorations {
    std::uint64_t files = 0;
    wall_time last{};
  };
  // Counts the restored files. The count is reset after a day without any.
  const restorations& restored() const { return restored_; }

 private:
  env::awaitable<void> restore_found();
  env::awaitable<duration> check_and_pause();

  env::environment env_;
  store_log& log_;
  std::vector<segment_ptr> found_;
  restorations restored_;
  boot_time retry_at_{};
};

}  // namespace oklog::node
