#include "http/http2_connection.h"

#include <algorithm>
#include <array>
#include <utility>

#include "http/append_now.h"
#include "http/grpc.h"
#include "oklog/base/upload_pace.h"

namespace oklog::http {
namespace {

// After this many reads, other connections get their turn.
constexpr int http2_reads_per_turn = 16;
constexpr refusal too_many_streams{503, "too many requests are in progress; try again later"};

}  // namespace

// A request in progress.
struct http2_connection::exchange {
  exchange(http2_connection& on, request head)
      : req(std::move(head)),
        started(on.env_.clock.boot()),
        pace(on.limits_.body_grace, on.limits_.body_rate),
        paced_until(started),
        place(on.state_.http2_streams, on.limits_.http2.node_streams),
        node_room(std::in_place, on.state_.body_bytes, on.limits_.bodies_bytes),
        connection_room(std::in_place, on.body_bytes_, on.limits_.http2.bodies_bytes),
        changed(on.env_.loop) {}

  void refuse(const refusal& why) {
    refused = why;
    release_body();
    changed.notify();
  }

  void release_body() {
    std::string().swap(req.body);
    node_room.reset();
    connection_room.reset();
  }

  void note_progress(boot_time now, std::size_t bytes) {
    pace.note_wait(now - std::exchange(paced_until, now));
    pace.note_bytes(bytes);
  }

  request req;
  boot_time started;
  upload_pace pace;
  boot_time paced_until;  // The time up to which `pace` has counted the wait.
  router::match match;
  std::uint64_t body_bytes_max = 0;
  std::optional<refusal> refused;
  body_share place;
  std::optional<body_share> node_room;  // Both are empty once the body has been released.
  std::optional<body_share> connection_room;
  bool ended = false;  // True once the whole request has arrived.
  bool reset = false;
  env::event changed;
  responder* out = nullptr;  // Both are set while the handler is running.
  env::task_group* work = nullptr;
};

http2_connection::http2_connection(env::environment env, env::stream& stream, admission& door,
                                   const server_limits& limits, server_metrics& metrics,
                                   server_state& state)
    : env_(env),
      stream_(stream),
      door_(door),
      limits_(limits),
      metrics_(metrics),
      state_(state),
      session_(limits, *this),
      active_at_(env.clock.boot()),
      backlog_changed_(env.loop),
      tasks_(env.loop) {}

http2_connection::~http2_connection() = default;

env::awaitable<bool> http2_connection::run(std::string received) {
  const one_of<http2_connection*> listed(state_.http2_connections, this);
  tasks_.spawn(read_frames());
  tasks_.spawn(write_backlog());
  tasks_.spawn(enforce_timeouts());
  update_eviction_list();
  session_.receive(received);
  if (state_.draining) stop_accepting();
  flush();
  co_await tasks_.join();
  stop_accepting();
  if (!session_.problem().empty()) {
    if (const auto times = state_.http2_failures.note(env_.clock.boot())) {
      env_.log.warn(
          "closed an HTTP/2 connection because the client broke the protocol or exceeded a limit",
          {{"client", format(stream_.remote())}, {"reason", session_.problem()}, {"times", times}});
    }
  }
  co_return !lost_;
}

void http2_connection::dismiss() {
  if (phase_ != phase::open) return;
  phase_ = phase::dismissed;
  session_.announce_shutdown();
  goaway_alarm_ = env_.loop.call_after(limits_.http2.goaway_wait, [this] { stop_accepting(); });
  flush();
}

void http2_connection::stop_accepting() {
  if (phase_ == phase::closing) return;
  phase_ = phase::closing;
  session_.stop_accepting();
  flush();
}

void http2_connection::on_head(stream_id id, request head, std::optional<refusal> refused) {
  if (refused) infer_grpc_from_path(head);
  head.remote = stream_.remote();
  head.secure = stream_.secure();
  head.certified_name = stream_.certified_name();
  exchange& call = *(exchanges_[id] = std::make_unique<exchange>(*this, std::move(head)));
  if (!call.place.grow_to(1)) refused = too_many_streams;
  if (refused) {
    call.refuse(*refused);
  } else {
    call.match = door_.routes().find(call.req.method, call.req.path);
    if (call.match.found) call.body_bytes_max = door_.body_bytes_max(call.req, *call.match.found);
  }
  update_eviction_list();
  tasks_.spawn(serve(id, call));
}

void http2_connection::on_body(stream_id id, std::string_view bytes) {
  const auto found = exchanges_.find(id);
  if (found == exchanges_.end()) return;
  exchange& call = *found->second;
  if (!call.node_room || !call.connection_room || !call.match.found) return;
  const std::uint64_t size = call.req.body.size() + bytes.size();
  if (size > call.body_bytes_max) {
    call.refuse({413, "the body is too large"});
  } else if (!call.connection_room->grow_to(size) || !call.node_room->grow_to(size)) {
    call.refuse(no_room);
  } else {
    call.req.body.append(bytes);
    call.note_progress(env_.clock.boot(), bytes.size());
  }
}

void http2_connection::on_end(stream_id id) {
  const auto found = exchanges_.find(id);
  if (found == exchanges_.end()) return;
  found->second->ended = true;
  found->second->changed.notify();
}

void http2_connection::on_reset(stream_id id) {
  const http2_limits& most = limits_.http2;
  const unsigned here = resets_.add(env_.clock.boot(), most.resets_within);
  const unsigned everywhere = state_.http2_resets.add(env_.clock.boot(), most.resets_within);
  if (here > most.resets || everywhere > most.node_resets) {
    session_.terminate("too many streams were reset");
  }
  const auto found = exchanges_.find(id);
  if (found == exchanges_.end()) return;
  exchange& call = *found->second;
  call.reset = true;
  call.changed.notify();
  if (call.work == nullptr) return;
  metrics_.clients_gone.add();
  call.out->cancel();
  call.work->stop();
}

bool http2_connection::read_available() {
  std::array<char, append_bytes_max> piece;
  for (int i = 0; i < http2_reads_per_turn; ++i) {
    // A client that does not read must not be able to make us produce more output.
    if (writing_ || !backlog_.empty() || tasks_.stopping()) return true;
    const auto got = stream_.read_now(piece.data(), piece.size());
    if (!got && got.error().code == errc::busy) return false;
    if (!got || *got == 0) {
      lose_stream();
      return true;
    }
    session_.receive({piece.data(), *got});
    flush();
  }
  return true;
}

env::awaitable<void> http2_connection::read_frames() {
  while (!tasks_.stopping()) {
    if (writing_ || !backlog_.empty()) {
      co_await backlog_changed_.wait();
    } else if (read_available()) {
      co_await env_.loop.sleep(duration::zero());
    } else {
      const auto ready = co_await stream_.wait_readable();
      if (!ready && !tasks_.stopping()) lose_stream();
    }
  }
}

env::awaitable<void> http2_connection::write_backlog() {
  while (!tasks_.stopping()) {
    if (backlog_.empty()) {
      co_await backlog_changed_.wait();
      continue;
    }
    const std::string bytes = std::exchange(backlog_, {});
    writing_ = true;
    auto sending = stream_.write(bytes);
    const auto sent = co_await env::with_timeout(env_.loop, limits_.http2.send_wait, "sending",
                                                 std::move(sending));
    writing_ = false;
    if (!sent) lose_stream();
    flush();
    backlog_changed_.notify();
  }
}

// Pings do not count as activity. Clients treat a GOAWAY on an idle connection as normal.
env::awaitable<void> http2_connection::enforce_timeouts() {
  while (!tasks_.stopping()) {
    const auto incomplete = session_.incomplete_head();
    co_await env_.loop.sleep(limits_.head_wait);
    if (tasks_.stopping()) co_return;
    if (incomplete && incomplete == session_.incomplete_head()) {
      session_.terminate(slow_head.sentence);
      flush();
    }
    if (exchanges_.empty() && env_.clock.boot() - active_at_ >= limits_.idle) dismiss();
  }
}

void http2_connection::flush() {
  if (lost_ || writing_) return;
  session_.take_output(backlog_);
  while (!backlog_.empty()) {
    const auto taken = stream_.write_now(backlog_);
    if (!taken) {
      if (taken.error().code != errc::busy) lose_stream();
      backlog_changed_.notify();
      return;
    }
    backlog_.erase(0, *taken);
  }
  const bool done = session_.finished() || (phase_ == phase::closing && exchanges_.empty());
  if (done && !tasks_.stopping()) tasks_.stop();
}

void http2_connection::lose_stream() {
  lost_ = true;
  metrics_.clients_gone.add(static_cast<double>(std::exchange(handlers_, 0)));
  if (!tasks_.stopping()) tasks_.stop();
}

void http2_connection::update_eviction_list() {
  std::list<env::stream*>* list = exchanges_.empty() ? &state_.idle : &state_.half_sent;
  if (handlers_ > 0) list = nullptr;
  if (list == eviction_list_) return;
  eviction_list_ = list;
  evictable_.reset();
  if (list != nullptr) evictable_.emplace(*list, &stream_);
}

env::awaitable<void> http2_connection::serve(stream_id id, exchange& call) {
  co_await receive_request(call);
  if (call.refused) co_await discard_body(call);
  if (!call.reset && !tasks_.stopping()) {
    responder::options how = door_.response_options(call.req);
    how.head_only = call.req.method == method::head;
    how.hand_over = [this, id](whole_response whole) {
      session_.respond(id, std::move(whole));
      flush();
    };
    how.release_body = [&call] { call.release_body(); };
    responder out(env_, stream_, how);
    if (call.refused) {
      call.match.found = nullptr;
      co_await door_.refuse(call.req, *call.refused, call.match, out);
    } else {
      co_await handle(call, out);
    }
    door_.record(call.req, name(call.req.method), call.match.found, call.refused, out,
                 call.started);
  }
  const bool reconnect = door_.is_spare() || door_.is_to_move(call.match.nearest);
  exchanges_.erase(id);
  active_at_ = env_.clock.boot();
  update_eviction_list();
  if (reconnect) dismiss();
  flush();
}

// Afterwards the request is complete, or else it was refused or reset, or the connection is ending.
env::awaitable<void> http2_connection::receive_request(exchange& call) {
  const bool head_refused = call.refused && call.match.found == nullptr;
  if (head_refused) co_return;
  if (state_.keeper != nullptr) co_await state_.keeper->prepare(call.req);
  if (const auto refused = door_.admit(call.req, call.match, true)) call.refuse(*refused);
  while (!call.ended && !call.refused && !call.reset && !tasks_.stopping()) {
    call.note_progress(env_.clock.boot(), 0);
    if (call.pace.has_expired()) {
      call.refuse(slow_body);
    } else {
      co_await call.changed.wait_for(call.pace.left());
    }
  }
  if (!call.ended || call.refused) co_return;
  if (const auto refused = door_.admit_body(call.req)) call.refuse(*refused);
}

// Some clients report a transport error instead of a response that arrives while they are sending.
// The wait is skipped on a busy node, so that refused requests cannot crowd out the others.
env::awaitable<void> http2_connection::discard_body(exchange& call) {
  if (state_.http2_streams > limits_.http2.node_streams / 2) co_return;
  const boot_time until = env_.clock.boot() + limits_.http2.discard_wait;
  while (!call.ended && !call.reset && !tasks_.stopping() && env_.clock.boot() < until) {
    co_await call.changed.wait_for(until - env_.clock.boot());
  }
}

env::awaitable<void> http2_connection::handle(exchange& call, responder& out) {
  env::task_group work(env_.loop);
  call.out = &out;
  call.work = &work;
  ++handlers_;
  update_eviction_list();
  work.spawn(run_route(*call.match.found, call.req, out));
  co_await work.join();
  if (!lost_) --handlers_;
  call.out = nullptr;
  call.work = nullptr;
  co_await door_.ensure_response(*call.match.found, out);
}

}  // namespace oklog::http
