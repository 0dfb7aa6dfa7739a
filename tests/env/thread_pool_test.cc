#include "env/thread_pool.h"

#include <sched.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <atomic>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <catch2/catch.hpp>
#include <future>
#include <latch>

#include "env/cores.h"
#include "env/loop.h"
#include "env/real_helpers.h"
#include "testing/sim/disk.h"

using namespace oklog;
using namespace std::chrono_literals;

namespace {

template <class Task>
auto result_on(env::thread_pool& pool, Task task) {
  const auto packaged = std::make_shared<std::packaged_task<decltype(task())()>>(std::move(task));
  auto result = packaged->get_future();
  pool.post([packaged] { (*packaged)(); });
  return result.get();
}

int own_nice_value() {
  return ::getpriority(PRIO_PROCESS, static_cast<id_t>(::syscall(SYS_gettid)));
}

// Stands for a thread's buffers, and reports when it is destroyed.
struct thread_buffers {
  std::shared_ptr<std::promise<void>> released;
  ~thread_buffers() {
    if (released) released->set_value();
  }
};

// Accepts tasks but never runs them, like helpers on a machine that is fully busy.
struct starved_helpers final : env::helper_pool {
  unsigned threads() const override { return 2; }
  void post(std::function<void()> task) override { tasks.push_back(std::move(task)); }
  std::vector<std::function<void()>> tasks;
};

}  // namespace

TEST_CASE("thread pool: an idle thread releases its buffers, and later tasks still run", "[env]") {
  env::thread_pool pool(2, 0, 1ms);
  for (int round = 0; round < 3; ++round) {
    const auto released = std::make_shared<std::promise<void>>();
    pool.post([released] {
      thread_local thread_buffers buffers;
      buffers.released = released;
    });
    REQUIRE(released->get_future().wait_for(60s) == std::future_status::ready);
  }
}

TEST_CASE("thread pool: as many tasks run at once as it has threads, and no more", "[env]") {
  constexpr int threads = 3;
  constexpr int tasks = 300;
  std::latch first_started(threads);
  std::latch finished(tasks);
  std::atomic<int> running = 0;
  std::atomic<bool> exceeded = false;
  env::thread_pool pool(threads, 0, 0ms);
  for (int i = 0; i < tasks; ++i) {
    pool.post([&, i] {
      if (++running > threads) exceeded = true;
      if (i < threads) first_started.arrive_and_wait();
      --running;
      finished.count_down();
    });
  }
  finished.wait();
  CHECK_FALSE(exceeded);
}

TEST_CASE("thread pool: one thread keeps the order of its tasks while it is replaced", "[env]") {
  std::vector<int> order;
  env::thread_pool pool(1, 0, 0ms);
  for (int i = 0; i < 600; i += 2) {
    pool.post([&order, i] { order.push_back(i); });
    result_on(pool, [&order, i] { order.push_back(i + 1); });
  }
  CHECK(order.size() == 600);
  CHECK(std::ranges::is_sorted(order));
}

TEST_CASE("thread pool: a replaced thread has the same priority as the first one", "[env]") {
  env::thread_pool pool(1, 2, 0ms);
  for (int i = 0; i < 20; ++i) {
    CHECK(result_on(pool, own_nice_value) == std::min(own_nice_value() + 2, 19));
  }
}

TEST_CASE("K61: steps run concurrently, and their owner collects them in order", "[env]") {
  test::real_helpers helpers(3);
  env::work_queue queue(helpers.share());
  std::latch together(4);
  std::vector<int> results(500);
  std::size_t collected = 0;
  const auto collect = [&] {
    queue.finish_oldest();
    REQUIRE(results[collected++] == 1);
  };
  for (std::size_t i = 0; i < results.size(); ++i) {
    queue.add([&, i] {
      if (i < 4) together.arrive_and_wait();
      ++results[i];
    });
    if (queue.is_full()) collect();
    REQUIRE(i + 1 - collected < 8);
  }
  while (collected < results.size()) collect();
}

TEST_CASE("K61: a job finishes without its helpers, and a late helper does nothing", "[env]") {
  starved_helpers helpers;
  int steps = 0;
  {
    env::work_queue queue({&helpers, 2});
    for (int i = 0; i < 5; ++i) queue.add([&steps] { ++steps; });
    queue.finish_oldest();
    queue.finish_oldest();
  }
  REQUIRE(helpers.tasks.size() == 2);
  for (const auto& task : helpers.tasks) task();
  CHECK(steps == 2);
}

TEST_CASE("cores: the affinity mask limits the number of cores", "[env]") {
  env::thread_pool pool(1, 0);
  CHECK(result_on(pool, [] {
          cpu_set_t mask;
          CPU_ZERO(&mask);
          CPU_SET(::sched_getcpu(), &mask);
          return ::sched_setaffinity(0, sizeof mask, &mask) == 0 ? env::cores_in_affinity_mask()
                                                                 : 0;
        }) == 1);
}

TEST_CASE("cores: the smallest quota of the enclosing cgroups applies, rounded up", "[env]") {
  sim::disk disk;
  CHECK(env::cores_within_quota(disk, 64) == 64);
  SECTION("cgroup v2") {
    disk.plant_file("/proc/self/cgroup", "0::/pods/one\n");
    disk.plant_file("/sys/fs/cgroup/pods/one/cpu.max", "max 100000\n");
    CHECK(env::cores_within_quota(disk, 64) == 64);
    disk.plant_file("/sys/fs/cgroup/pods/cpu.max", "250000 100000\n");
    CHECK(env::cores_within_quota(disk, 64) == 3);
    CHECK(env::cores_within_quota(disk, 2) == 2);
    disk.plant_file("/sys/fs/cgroup/cpu.max", "10000 100000\n");
    CHECK(env::cores_within_quota(disk, 64) == 1);
  }
  SECTION("cgroup v1") {
    disk.plant_file("/proc/self/cgroup", "5:cpuset:/other\n4:cpu,cpuacct:/one\n");
    disk.plant_file("/sys/fs/cgroup/cpu/one/cpu.cfs_period_us", "50000\n");
    disk.plant_file("/sys/fs/cgroup/cpu/one/cpu.cfs_quota_us", "-1\n");
    CHECK(env::cores_within_quota(disk, 64) == 64);
    disk.plant_file("/sys/fs/cgroup/cpu/one/cpu.cfs_quota_us", "200000\n");
    CHECK(env::cores_within_quota(disk, 64) == 4);
  }
}

TEST_CASE("lanes: with one core, a search runs while a long background task is running", "[env]") {
  env::real_loop loop(1, 1);
  std::promise<void> searched;
  std::future_status seen = std::future_status::deferred;
  const auto upload = [&] { seen = searched.get_future().wait_for(std::chrono::seconds(10)); };
  const auto search = [&] { searched.set_value(); };
  namespace asio = boost::asio;
  asio::co_spawn(loop.context(), loop.run_on_pool(upload, env::lane::upkeep), asio::detached);
  asio::co_spawn(loop.context(), loop.run_on_pool(search, env::lane::search), asio::detached);
  loop.context().run();
  CHECK(seen == std::future_status::ready);
}
