// A simulated host: the lives it has had, one after the other.
#pragma once

#include <boost/asio/execution.hpp>
#include <boost/asio/io_context.hpp>
#include <deque>
#include <memory>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "oklog/env/work_queue.h"
#include "testing/sim/net_state.h"
#include "testing/sim/timeline.h"
#include "testing/sim/world.h"

namespace oklog::sim {

// Where everything that a host runs passes: while it is shut (the process is stopped, the machine
// suspended), handlers wait here in their order. gated_executor is the host's executor: that of the
// timeline, with the gate before each handler.
class gate {
 public:
  bool shut() const { return shut_; }
  void close() { shut_ = true; }
  // Runs what waits in a later turn of the loop, in its order.
  void open(const boost::asio::io_context::executor_type& loop);
  // Drops what waits. For the end of the world.
  void clear();

  template <class Function>
  void hold(Function f) {
    waiting_.push_back(std::make_unique<held_function<Function>>(std::move(f)));
  }

 private:
  struct held {
    virtual ~held() = default;
    virtual void run() = 0;
  };
  template <class Function>
  struct held_function final : held {
    explicit held_function(Function f) : function(std::move(f)) {}
    void run() override { std::move(function)(); }
    Function function;
  };

  bool shut_ = false;
  std::deque<std::unique_ptr<held>> waiting_;
};

// Copied several times for each handler: the gate, which outlives it, is not counted.
template <class Inner>
class gated_executor {
 public:
  gated_executor(Inner inner, sim::gate* gate) : inner_(std::move(inner)), gate_(gate) {}

  template <class Property>
  auto query(const Property& p) const -> decltype(boost::asio::query(std::declval<Inner>(), p)) {
    return boost::asio::query(inner_, p);
  }
  template <class Property>
  auto require(const Property& p) const
      -> gated_executor<std::decay_t<decltype(boost::asio::require(std::declval<Inner>(), p))>> {
    return {boost::asio::require(inner_, p), gate_};
  }
  template <class Property>
  auto prefer(const Property& p) const
      -> gated_executor<std::decay_t<decltype(boost::asio::prefer(std::declval<Inner>(), p))>> {
    return {boost::asio::prefer(inner_, p), gate_};
  }

  template <class Function>
  void execute(Function f) const {
    inner_.execute([gate = gate_, f = std::move(f)]() mutable {
      if (gate->shut()) {
        gate->hold(std::move(f));
      } else {
        std::move(f)();
      }
    });
  }

  friend bool operator==(const gated_executor& a, const gated_executor& b) noexcept {
    return a.inner_ == b.inner_ && a.gate_ == b.gate_;
  }
  friend bool operator!=(const gated_executor& a, const gated_executor& b) noexcept {
    return !(a == b);
  }

 private:
  Inner inner_;
  sim::gate* gate_;
};

class sim_clock final : public env::clock {
 public:
  sim_clock(const timeline& time, const host_state& host, duration booted)
      : time_(time), host_(host), booted_(booted) {}
  wall_time now() const override;
  boot_time boot() const override;

 private:
  const timeline& time_;
  const host_state& host_;
  duration booted_;
};

// Its helper never starts, so a job queues its steps as on two cores but runs them all itself.
class sim_scheduler final : public env::scheduler, private env::helper_pool {
 public:
  sim_scheduler(timeline& time, prng random, const host_state* host)
      : time_(time), random_(random), host_(host) {}
  boost::asio::any_io_executor executor() override;
  std::unique_ptr<env::alarm> call_after(duration d, std::function<void()> what) override {
    return time_.call_after(executor(), d, std::move(what));
  }
  env::awaitable<void> sleep(duration d) override { return time_.sleep(d); }
  env::awaitable<void> run_on_pool(std::function<void()> work, env::lane on) override;
  unsigned pool_threads(env::lane) const override { return 2; }
  env::helper_pool& helpers() override { return *this; }

 private:
  unsigned threads() const override { return 1; }
  void post(std::function<void()>) override {}

  timeline& time_;
  prng random_;
  const host_state* host_;  // none: the world's own
};

class sim_logger final : public logger {
 public:
  sim_logger(host_state& host, std::shared_ptr<const bool> alive)
      : host_(host), alive_(std::move(alive)) {}

 protected:
  bool wants(log_level) const override { return *alive_; }
  void write(log_level level, std::string_view line) override;

 private:
  host_state& host_;
  std::shared_ptr<const bool> alive_;
};

// What an environment refers to. Kept when it is over, since a dead node may
// still ask.
struct life {
  life(host_state& host, std::unique_ptr<sim::disk> d, prng random);

  std::shared_ptr<bool> alive;
  sim_clock clock;
  std::unique_ptr<sim::disk> disk;
  std::unique_ptr<env::network> net;
  sim_scheduler loop;
  prng random;
  sim_logger log;
};

struct host_state {
  host_state(std::shared_ptr<net_state> n, std::size_t i, prng r);

  void end(bool power_lost);
  void begin();
  bool alive() const { return *lives.back().alive; }
  void pause();
  void resume();

  std::shared_ptr<net_state> net;
  std::size_t index;
  prng random;
  std::unique_ptr<sim::gate> gate = std::make_unique<sim::gate>();
  duration wall_offset{};
  duration leapt{};   // by the boot clock, in all lives
  duration booted{};  // when the machine was last switched on
  duration pool_min = std::chrono::microseconds(20);
  duration pool_max = std::chrono::milliseconds(1);
  std::vector<log_line> lines;
  bool print = false;
  std::unique_ptr<sim::disk> kept;  // what the next life will find
  std::deque<life> lives;           // the last is the present one
};

}  // namespace oklog::sim
