#include "oklog/env/real.h"

#include <sys/random.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/signal_set.hpp>
#include <csignal>
#include <utility>

#include "env/child_process.h"
#include "env/cores.h"
#include "env/input.h"
#include "env/loop.h"
#include "env/posix_error.h"
#include "env/posix_filesystem.h"
#include "env/tcp_network.h"
#include "oklog/base/assert.h"
#include "oklog/env/clock.h"
#include "oklog/env/memory.h"
#include "oklog/env/task_group.h"

namespace oklog::env {

// env::clock over the kernel's clocks.
class system_clock final : public clock {
 public:
  wall_time now() const override;
  boot_time boot() const override;
};

namespace asio = boost::asio;

struct real_world::impl {
  impl(std::unique_ptr<logger> l, unsigned pool_threads)
      : log(std::move(l)),
        loop(pool_threads, cores_within_quota(fs, cores_in_affinity_mask())),
        net(loop),
        random(system_entropy()) {}

  std::unique_ptr<logger> log;
  posix_filesystem fs;
  real_loop loop;
  tcp_network net;
  system_clock clock;
  prng random;
  bool minds_heap = false;
};

namespace {

struct signal_watch {
  signal_watch(asio::io_context& loop, std::function<void(int)> call, std::function<void()> hangup)
      : set(loop, SIGINT, SIGTERM), on_signal(std::move(call)), on_hangup(std::move(hangup)) {
    if (on_hangup) set.add(SIGHUP);
  }
  asio::signal_set set;
  std::function<void(int)> on_signal;
  std::function<void()> on_hangup;
};

// Weakly: what a signal has queued while run() ended is met by the next run().
void await_signals(const std::shared_ptr<signal_watch>& watch) {
  watch->set.async_wait(
      [weak = std::weak_ptr<signal_watch>(watch)](const boost::system::error_code& ec, int number) {
        const auto held = weak.lock();
        if (ec || !held) return;
        if (number == SIGHUP) {
          held->on_hangup();
        } else {
          held->on_signal(number);
        }
        await_signals(held);
      });
}

constexpr std::chrono::seconds heap_look_every{5};

// What many clients needed at once would stay with the process. Never ends: the loop is stopped.
awaitable<void> mind_heap(real_loop& loop) {
  while (true) {
    co_await loop.sleep(heap_look_every);
    if (heap_has_shrunk()) co_await loop.run_on_pool(give_back_freed_memory, lane::prompt);
  }
}

// Polls, because a handler for SIGCHLD would interrupt the system calls of other threads.
awaitable<void> keep_reaping_orphans(real_loop& loop) {
  while (true) {
    co_await loop.sleep(std::chrono::seconds(1));
    child_process::reap_orphans();
  }
}

awaitable<void> keep_value(awaitable<int> main, int* value) {
  *value = co_await std::move(main);
}

awaitable<void> stop_when_ended(task_group& root, asio::io_context& loop) {
  co_await root.join();
  loop.stop();
}

}  // namespace

std::unique_ptr<filesystem> real_filesystem() {
  return std::make_unique<posix_filesystem>();
}

real_world::real_world(std::unique_ptr<logger> log, unsigned pool_threads)
    : impl_(std::make_unique<impl>(std::move(log), pool_threads)) {}

real_world::~real_world() = default;

environment real_world::env() {
  impl& i = *impl_;
  return {i.clock, i.fs, i.net, i.loop, i.random, *i.log};
}

int real_world::run(awaitable<int> main, std::function<void(int)> on_signal,
                    std::function<void()> on_hangup) {
  (void)std::signal(SIGPIPE, SIG_IGN);
  (void)std::signal(SIGXFSZ, SIG_IGN);  // a file over its size limit is an error of its write
  asio::io_context& loop = impl_->loop.context();
  loop.restart();
  const auto watch =
      std::make_shared<signal_watch>(loop, std::move(on_signal), std::move(on_hangup));
  await_signals(watch);
  int value = 0;
  task_group root(impl_->loop);
  root.spawn(keep_value(std::move(main), &value));
  asio::co_spawn(loop, stop_when_ended(root, loop), asio::detached);
  if (!std::exchange(impl_->minds_heap, true)) {
    asio::co_spawn(loop, mind_heap(impl_->loop), asio::detached);
    if (::getpid() == 1) asio::co_spawn(loop, keep_reaping_orphans(impl_->loop), asio::detached);
  }
  loop.run();
  ASSERT(root.size() == 0, "the loop stops before main has ended");
  return value;
}

std::unique_ptr<stream> real_world::open_input(int fd) {
  return make_input(impl_->loop, fd);
}

namespace {

duration read_clock(clockid_t id) {
  timespec ts{};
  const int rc = ::clock_gettime(id, &ts);
  ASSERT(rc == 0, "the kernel has no such clock");
  return std::chrono::seconds(ts.tv_sec) + std::chrono::nanoseconds(ts.tv_nsec);
}

}  // namespace

wall_time system_clock::now() const {
  return wall_time(read_clock(CLOCK_REALTIME));
}
boot_time system_clock::boot() const {
  return boot_time(read_clock(CLOCK_BOOTTIME));
}

std::uint64_t system_entropy() {
  std::uint64_t value = 0;
  const auto n = uninterrupted([&] { return ::getrandom(&value, sizeof value, 0); });
  ASSERT(n == sizeof value, "the kernel gives no entropy");
  return value;
}

std::uint64_t raise_open_files() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return 0;
  const rlimit raised{limit.rlim_max, limit.rlim_max};
  if (limit.rlim_cur != limit.rlim_max && ::setrlimit(RLIMIT_NOFILE, &raised) == 0) limit = raised;
  return limit.rlim_cur;
}

}  // namespace oklog::env
