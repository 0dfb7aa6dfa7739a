#include "node/query/live_streams.h"

#include <utility>

namespace oklog::node {

namespace {

// At most this many streams query for missed lines at once, while the others wait.
constexpr std::size_t catching_up_max = 8;

}  // namespace

live_streams::live_streams(env::environment env, local_data& local, const match_sources& matches,
                           admission& slots, live_feed& live, membership& members,
                           metrics_registry& registry)
    : env_(env),
      local_(local),
      matches_(matches),
      slots_(slots),
      live_(live),
      members_(members),
      streams_gauge_(registry.make_gauge("oklog_store_streams", "Number of open live streams.")) {}

env::awaitable<void> live_streams::follow(const query& q, api::breadth b, answer_writer& to,
                                          history_sender history) {
  http::responder& out = to.out();
  if (q.from_given) co_await slots_.make_room_for_query();
  co_await slots_.make_room_for_stream(streams_, stream_readers_);
  const slow_readers::reader reading(stream_readers_, out);
  admission::pass pass = q.from_given ? slots_.try_query(out) : std::nullopt;
  if (streams_ >= slots_.limits().streams || (q.from_given && !pass)) {
    co_await slots_.refuse(out, too_many_streams);
    co_return;
  }
  const scoped_count streaming(streams_, streams_gauge_);
  co_await run(q, b, to, std::move(history), std::move(pass));
}

// `pass` is held only while the history is sent.
env::awaitable<void> live_streams::run(const query& q, api::breadth b, answer_writer& to,
                                       history_sender history, admission::pass pass) {
  http::responder& out = to.out();
  live_watcher watcher(live_, env_.loop, slots_.limits().stream_queue);
  watcher.on_overrun([&out] { out.abort(); });
  std::optional<live_followers> others;
  if (b == api::breadth::cluster) others.emplace(env_, members_, q, watcher);
  if (others) others->include_late_lines(q.from_given && !history);
  live_stream::inputs from{local_, matches_, watcher, watcher, others ? &*others : nullptr};
  from.remembered_max = slots_.limits().stream_memory;
  live_stream stream(env_, from, q, live_stream::reader::client, to);
  env::task_group following(env_.loop);
  if (others) following.spawn(others->run(members_.changed()));
  const std::size_t memory = pass ? pass->bytes() : 0;
  const result<> begun = co_await stream.begin(memory, std::move(history));
  pass.reset();
  const std::function<env::awaitable<result<>>()> on_missed = [&] { return catch_up(stream, out); };
  if (begun) (void)co_await stream.send_live(on_missed);  // This returns when the client is gone.
  following.stop();
  co_await following.join();
  if (watcher.overrun()) slots_.note_slow_stream(out);
  out.abort();
}

// Does nothing if no query slot is free, because the stream will try again.
env::awaitable<result<>> live_streams::catch_up(live_stream& stream, http::responder& out) {
  if (catching_up_ >= catching_up_max) co_return result<>{};
  const auto pass = slots_.try_query(out);
  if (!pass) co_return result<>{};
  const scoped_count catching(catching_up_);
  co_return co_await stream.catch_up(pass->bytes());
}

}  // namespace oklog::node
