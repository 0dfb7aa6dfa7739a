// Collects the exit status of child processes. Process 1 also inherits orphans, and it cannot reap
// those without reaping its own commands too, so it keeps the status of each command here.
#pragma once

#include <sys/types.h>

#include <functional>
#include <memory>
#include <optional>

namespace oklog::env {

// A child that leads its own process group. Any thread may use it.
class child_process {
 public:
  // `spawn` starts the process and returns its ID, or returns 0, in which case this returns null.
  static std::shared_ptr<child_process> start(const std::function<pid_t()>& spawn);
  // In process 1, reaps every child that has exited. In any other process, does nothing.
  static void reap_orphans();

  // Returns the status as waitpid() reports it, or nullopt while the process is running.
  std::optional<int> exit_status();
  void signal_group(int number);

 private:
  pid_t id_ = 0;
  std::optional<int> status_;
};

}  // namespace oklog::env
