#include "env/loop.h"

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "env/asio_calls.h"

namespace oklog::env {

namespace asio = boost::asio;

namespace {

// Receiving and writing go before searches, and searches go before the helpers of a merge.
constexpr int search_niceness = 5;
constexpr int helper_niceness = 10;

// Does `work` on the pool, then completes `handler` where its coroutine lives. The guard keeps the
// loop running meanwhile.
struct pool_call {
  thread_pool& pool;

  template <class Handler>
  void operator()(Handler handler, std::function<void()> work) const {
    const auto guard = asio::make_work_guard(handler);
    const auto shared = std::make_shared<Handler>(std::move(handler));  // It cannot be copied.
    pool.post([guard, shared, work = std::move(work)] {
      work();
      asio::post(guard.get_executor(), std::move(*shared));
    });
  }
};

// The timer's handler may be queued already when the alarm ends: it looks whether the call is still
// wanted.
class real_alarm final : public alarm {
 public:
  real_alarm(asio::io_context& context, duration d, std::function<void()> what)
      : timer_(context), what_(std::make_shared<std::function<void()>>(std::move(what))) {
    timer_.expires_after(d);
    timer_.async_wait([weak = std::weak_ptr(what_)](const boost::system::error_code&) {
      if (const auto wanted = weak.lock()) (*wanted)();
    });
  }

 private:
  asio::steady_timer timer_;
  std::shared_ptr<std::function<void()>> what_;
};

}  // namespace

real_loop::real_loop(unsigned pool_threads, unsigned cores)
    : helpers_(cores - 1, helper_niceness),
      pool_(std::max(pool_threads, 1U), 0),
      searchers_(cores, search_niceness),
      upkeepers_(cores, search_niceness) {}

real_loop::~real_loop() {
  pool_.stop();
  searchers_.stop();
  upkeepers_.stop();
}

asio::any_io_executor real_loop::executor() {
  return context_.get_executor();
}

std::unique_ptr<alarm> real_loop::call_after(duration d, std::function<void()> what) {
  return std::make_unique<real_alarm>(context_, d, std::move(what));
}

awaitable<void> real_loop::sleep(duration d) {
  const auto state = co_await asio::this_coro::cancellation_state;
  if (cancelled(state)) co_return;
  asio::steady_timer timer(context_.get_executor());
  timer.expires_after(d);
  co_await timer.async_wait(asio::as_tuple(asio::use_awaitable));
}

awaitable<void> real_loop::run_on_pool(std::function<void()> work, lane on) {
  const pool_call call{on == lane::prompt ? pool_ : on == lane::search ? searchers_ : upkeepers_};
  co_await asio::async_initiate<const asio::use_awaitable_t<>, void()>(call, asio::use_awaitable,
                                                                       std::move(work));
}

}  // namespace oklog::env
