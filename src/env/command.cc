#include "oklog/env/command.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstring>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "env/child_process.h"
#include "env/descriptor.h"
#include "env/input.h"
#include "env/loop.h"
#include "oklog/env/task_group.h"

namespace oklog::env {
namespace {

constexpr duration look_for_end = std::chrono::milliseconds(50);
constexpr int patience_looks = 40;  // The number of checks for an exit after SIGTERM.

// Waits on a separate thread, so that a command that ignores SIGTERM does not block the caller.
void end_group(std::shared_ptr<child_process> leader) {
  leader->signal_group(SIGTERM);
  std::thread([leader = std::move(leader)] {
    for (int looks = 0; !leader->exit_status(); ++looks) {
      if (looks == patience_looks) leader->signal_group(SIGKILL);
      std::this_thread::sleep_for(look_for_end);
    }
  }).detach();
}

result<> judge(int status) {
  if (WIFEXITED(status) && WEXITSTATUS(status) == 0) return {};
  if (WIFEXITED(status)) {
    const int code = WEXITSTATUS(status);
    std::string what = "the command failed with exit code " + std::to_string(code);
    // POSIX reserves these two codes for the shell.
    if (code == 126) what += ", which usually means that a program is not executable";
    if (code == 127) what += ", which usually means that a program was not found";
    return fail(errc::invalid, std::move(what));
  }
  return fail(errc::invalid,
              "the command was terminated by signal " + std::to_string(WTERMSIG(status)));
}

class command_output final : public stream {
 public:
  command_output(scheduler& loop, std::unique_ptr<stream> out,
                 std::shared_ptr<child_process> leader)
      : loop_(loop), out_(std::move(out)), leader_(std::move(leader)) {}
  ~command_output() override { stop(); }

  awaitable<result<std::size_t>> read_some(char* out, std::size_t size) override {
    const auto n = co_await out_->read_some(out, size);
    if (!n || *n > 0) co_return n;
    CO_TRY(co_await until_ended());
    co_return std::size_t{0};
  }
  awaitable<result<>> wait_readable() override { co_return co_await out_->wait_readable(); }
  result<std::size_t> read_now(char* out, std::size_t size) override {
    return out_->read_now(out, size);
  }
  result<std::size_t> write_now(std::string_view bytes) override { return out_->write_now(bytes); }
  awaitable<result<>> write(std::string_view bytes) override {
    co_return co_await out_->write(bytes);
  }
  result<> shutdown_send() override { return out_->shutdown_send(); }
  void close(bool abort) override {
    out_->close(abort);
    stop();
  }
  endpoint remote() const override { return {}; }

 private:
  // The command may keep running after it has closed its output.
  awaitable<result<>> until_ended() {
    while (leader_) {
      if (const auto status = leader_->exit_status()) {
        leader_.reset();
        co_return judge(*status);
      }
      co_await loop_.sleep(look_for_end);
      const bool stopped = co_await is_cancelled();
      if (stopped) co_return fail(errc::cancelled, "stopped");
    }
    co_return result<>{};
  }
  void stop() {
    if (leader_) end_group(std::move(leader_));
  }

  scheduler& loop_;
  std::unique_ptr<stream> out_;
  std::shared_ptr<child_process> leader_;  // The process group leader, or null once it has exited.
};

std::vector<char*> environment_of_others() {
  std::vector<char*> out;
  for (char** variable = ::environ; *variable != nullptr; ++variable) {
    if (!std::string_view(*variable).starts_with("OKLOG_")) out.push_back(*variable);
  }
  out.push_back(nullptr);
  return out;
}

// Restores default signal handling, and creates a process group so that children can be killed too.
void set_attributes(posix_spawnattr_t& how) {
  sigset_t all;
  sigset_t none;
  ::sigfillset(&all);
  ::sigemptyset(&none);
  ::posix_spawnattr_setsigdefault(&how, &all);
  ::posix_spawnattr_setsigmask(&how, &none);
  ::posix_spawnattr_setpgroup(&how, 0);
  ::posix_spawnattr_setflags(
      &how, POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETPGROUP);
}

// Returns 0 on success, or an errno value.
int spawn(const std::string& command, int output, pid_t& leader) {
  posix_spawn_file_actions_t files;
  posix_spawnattr_t how;
  if (const int bad = ::posix_spawn_file_actions_init(&files); bad != 0) return bad;
  if (const int bad = ::posix_spawnattr_init(&how); bad != 0) {
    ::posix_spawn_file_actions_destroy(&files);
    return bad;
  }
  set_attributes(how);
  int bad = ::posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  if (bad == 0) bad = ::posix_spawn_file_actions_adddup2(&files, output, STDOUT_FILENO);
  std::string shell = "sh";
  std::string option = "-c";
  std::string text = command;
  char* words[] = {shell.data(), option.data(), text.data(), nullptr};
  std::vector<char*> variables = environment_of_others();
  if (bad == 0) bad = ::posix_spawn(&leader, "/bin/sh", &files, &how, words, variables.data());
  ::posix_spawnattr_destroy(&how);
  ::posix_spawn_file_actions_destroy(&files);
  return bad;
}

}  // namespace

result<std::unique_ptr<stream>> start_command(environment env, const std::string& command) {
  auto* const loop = dynamic_cast<real_loop*>(&env.loop);
  if (loop == nullptr) return fail(errc::invalid, "commands cannot run on a simulated machine");
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) {
    return fail(errc::busy, std::string("cannot create a pipe: ") + std::strerror(errno));
  }
  const descriptor reading(ends[0]);
  descriptor writing(ends[1]);
  int bad = 0;
  const auto leader = child_process::start([&] {
    pid_t id = 0;
    bad = spawn(command, writing.get(), id);
    return bad == 0 ? id : 0;
  });
  if (!leader) {
    return fail(errc::io, std::string("cannot start /bin/sh: ") + std::strerror(bad));
  }
  writing.reset();  // Close our write end, because reads would otherwise never see EOF.
  return std::unique_ptr<stream>(
      std::make_unique<command_output>(env.loop, make_input(*loop, reading.get()), leader));
}

}  // namespace oklog::env
