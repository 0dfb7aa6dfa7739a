#include "features/bucket/at_once.h"

#include "oklog/env/event.h"
#include "oklog/env/task_group.h"

namespace oklog::bucket {
namespace {

struct running_tasks {
  explicit running_tasks(env::scheduler& loop) : ended(loop) {}

  env::awaitable<void> run(const numbered_task& task, std::size_t i, std::uint64_t its_bytes) {
    co_await task(i);
    --count;
    bytes -= its_bytes;
    ended.notify();
  }

  std::size_t count = 0;
  std::uint64_t bytes = 0;
  env::event ended;
};

}  // namespace

env::awaitable<void> run_at_once(env::scheduler& loop, const std::vector<std::uint64_t>& bytes,
                                 std::uint64_t bytes_max, const numbered_task& task) {
  running_tasks running(loop);
  env::task_group tasks(loop);
  for (std::size_t i = 0; i < bytes.size();) {
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) break;
    const bool fits = running.count < tasks_at_once_max && running.bytes + bytes[i] <= bytes_max;
    if (running.count > 0 && !fits) {
      co_await running.ended.wait();
      continue;
    }
    ++running.count;
    running.bytes += bytes[i];
    tasks.spawn(running.run(task, i, bytes[i]));
    ++i;
  }
  co_await tasks.join();
}

}  // namespace oklog::bucket
