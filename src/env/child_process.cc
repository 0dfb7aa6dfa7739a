#include "env/child_process.h"

#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <map>
#include <mutex>

namespace oklog::env {
namespace {

struct child_table {
  std::mutex mutex;  // This also protects the status of each child.
  std::map<pid_t, std::shared_ptr<child_process>> running;
};

// The table is never destroyed, because a detached thread may use it while the process exits.
child_table& own_children() {
  static auto* const table = new child_table;
  return *table;
}

}  // namespace

std::shared_ptr<child_process> child_process::start(const std::function<pid_t()>& spawn) {
  reap_orphans();  // Zombies count towards a container's limit on processes.
  const std::lock_guard lock(own_children().mutex);
  const auto child = std::make_shared<child_process>();
  child->id_ = spawn();
  if (child->id_ == 0) return nullptr;
  own_children().running[child->id_] = child;
  return child;
}

void child_process::reap_orphans() {
  if (::getpid() != 1) return;
  const std::lock_guard lock(own_children().mutex);
  int status = 0;
  for (pid_t id = 0; (id = ::waitpid(-1, &status, WNOHANG)) > 0;) {
    if (const auto own = own_children().running.extract(id)) own.mapped()->status_ = status;
  }
}

std::optional<int> child_process::exit_status() {
  const std::lock_guard lock(own_children().mutex);
  int status = 0;  // If SIGCHLD is ignored, waitpid() fails and the command counts as successful.
  if (!status_ && ::waitpid(id_, &status, WNOHANG) != 0) {
    status_ = status;
    own_children().running.erase(id_);
  }
  return status_;
}

void child_process::signal_group(int number) {
  const std::lock_guard lock(own_children().mutex);
  // Once the leader has been reaped and its group is empty, another process may get the same ID.
  const bool reused = status_ && ::kill(id_, 0) == 0;
  if (!reused) ::kill(-id_, number);
}

}  // namespace oklog::env
