#include "http/connection.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "http/append_now.h"
#include "http/grpc.h"
#include "http/http2_connection.h"
#include "oklog/base/text.h"
#include "oklog/base/upload_pace.h"

namespace oklog::http {

namespace {

using namespace std::chrono_literals;

constexpr std::size_t head_read_bytes = 4 << 10;
// Pipelined requests that are taken in while another one is handled.
constexpr std::size_t ahead_bytes_max = 16 << 10;
// Of all heads beyond the usual limit together. They arrive before anybody is authenticated, so
// they do not take from the room for bodies.
constexpr std::uint64_t long_heads_bytes_max = std::uint64_t{16} << 20;
constexpr duration linger_wait = 2s;
constexpr std::size_t linger_bytes_max = 4 << 20;
// The largest body that is read and discarded so that the connection can stay open.
constexpr std::uint64_t discarded_bytes_max = std::uint64_t{64} << 20;

constexpr refusal hung_up{0, ""};
constexpr std::string_view http2_preface = "PRI * HTTP/2.0\r\n\r\n";

// Reads the method and the path from a head that may be incomplete or invalid.
void peek_request_line(std::string_view head, request& req) {
  const std::optional<method> m = parse_method(take_until(head, ' '));
  (void)cut_authority(head);
  if (!m || !head.starts_with('/')) return;
  req.method = *m;
  req.path = head.substr(0, head.find_first_of("? \r\n"));
  infer_grpc_from_path(req);
}

request request_on(env::stream& from) {
  request req;
  req.remote = from.remote();
  req.connection = &from;
  return req;
}

void set_route_headers(const route* nearest, responder& out) {
  if (nearest == nullptr) return;
  for (const header& h : nearest->always) out.set(h.name, h.value);
}

}  // namespace

connection::connection(env::environment env, std::unique_ptr<env::stream> stream,
                       const router& routes, const server_limits& limits, server_metrics& metrics,
                       server_state& state, bool spare)
    : env_(env),
      stream_(std::move(stream)),
      routes_(routes),
      limits_(limits),
      metrics_(metrics),
      state_(state),
      door_(env, stream_->remote(), routes, limits, metrics, state, spare) {
  // A node that is killed in the middle of an answer must not seem to have finished it: HTTP/1.0
  // knows no other end than the connection's.
  stream_->reset_unless_closed();
}

env::awaitable<void> connection::run() {
  while (true) {
    const bool asked = co_await await_request();
    if (!asked) break;
    const bool again = co_await serve_one();
    if (!again) break;
  }
  if (http2_) {
    http2_connection upgraded(env_, *stream_, door_, limits_, metrics_, state_);
    auto serving = upgraded.run(std::exchange(in_, {}));
    linger_ = co_await std::move(serving);
  }
  if (linger_) co_await linger();
  stream_->close();
}

env::awaitable<result<std::size_t>> connection::fill(boot_time deadline, std::size_t bytes_max) {
  for (;;) {
    const duration left = deadline - env_.clock.boot();
    if (left <= duration::zero()) co_return fail(errc::timeout, "the client is too slow");
    auto got = append_now(*stream_, in_, bytes_max);
    if (got || got.error().code != errc::busy) co_return got;
    auto readable = stream_->wait_readable();
    auto ready = co_await env::with_timeout(env_.loop, left, "the client", std::move(readable));
    if (!ready) co_return ready.error();
  }
}

env::awaitable<bool> connection::await_request() {
  if (!in_.empty()) co_return true;
  if (state_.draining) co_return false;
  in_.shrink_to_fit();
  const one_of<env::stream*> idle(state_.idle, stream_.get());
  const auto got = co_await fill(env_.clock.boot() + limits_.idle, head_read_bytes);
  co_return got&&* got > 0;
}

env::awaitable<bool> connection::serve_one() {
  const boot_time started = env_.clock.boot();
  request req = request_on(*stream_);
  request_decoder decoder(limits_);
  std::optional<refusal> refused;
  router::match match;
  body_share head_room(state_.long_head_bytes, long_heads_bytes_max);
  std::optional<body_share> room;
  bool plain_refusal = false;
  std::string method_label = "other";
  {
    const one_of<env::stream*> reading(state_.half_sent, stream_.get());
    refused = co_await read_head(decoder, req, head_room);
    if (refused) peek_request_line(in_, req);
    if (!refused) {
      req.secure = stream_->secure();
      req.certified_name = stream_->certified_name();
      method_label = name(req.method);
      match = routes_.find(req.method, req.path);
      if (state_.keeper != nullptr) co_await state_.keeper->prepare(req);
      refused = door_.admit(req, match, false);
      if (refused) match.found = nullptr;
      // An SDK keeps sending its traces and metrics, and should not have to reconnect each time.
      if (!match.explanation.empty()) {
        (void)co_await read_body(decoder, discarded_bytes_max, req.body, nullptr);
      }
      // After others nobody knows where the next request begins.
      plain_refusal = refused && !decoder.has_body();
    }
    if (match.found) {
      const bool of_node = match.found->needs == scope::internal;
      room.emplace(of_node ? state_.node_body_bytes : state_.body_bytes, limits_.bodies_bytes);
      const std::uint64_t most = door_.body_bytes_max(req, *match.found);
      refused = co_await read_body(decoder, most, req.body, &*room);
      if (!refused) refused = door_.admit_body(req);
    }
  }
  if (refused && refused->status == 0 && match.found) door_.record_hang_up(req, *match.found);
  if (refused && refused->status == 0) co_return false;

  responder::options how = door_.response_options(req);
  how.head_only = method_label == "HEAD";
  how.http10 = req.http10;
  how.keep_alive = (!refused || plain_refusal) && decoder.keep_alive() && !state_.draining &&
                   !door_.is_to_move(match.nearest);
  how.send_stall = limits_.send_stall;
  how.release_body = [&req, &room] {
    std::string().swap(req.body);
    room.reset();
  };
  // A large push occupies shared memory until its sender has read the response.
  if (room && match.found->needs == scope::write &&
      (refused || req.body.size() > limits_.body_bytes)) {
    how.send_stall = std::min(how.send_stall, upload_pace::pause_max);
  }
  responder out(env_, *stream_, how);
  const one_of<responder*> answering(state_.answers, &out);
  set_route_headers(match.nearest, out);
  if (refused) {
    co_await door_.refuse(req, *refused, match, out);
  } else {
    co_await handle(*match.found, req, out);
  }
  door_.record(req, method_label, match.found, refused, out, started);
  linger_ = out.complete() && !out.keep_alive();
  co_return out.complete() && out.keep_alive() && !out.cancelled();
}

server_limits connection::limits_for_long_head() const {
  request req;
  peek_request_line(in_, req);
  const route* const to = req.path.empty() ? nullptr : routes_.find(req.method, req.path).found;
  server_limits limits = limits_;
  if (to != nullptr) limits.target_bytes = std::max(limits.target_bytes, to->target_bytes_max);
  limits.head_bytes += limits.target_bytes - limits_.target_bytes;
  return limits;
}

env::awaitable<std::optional<refusal>> connection::read_head(request_decoder& decoder, request& req,
                                                             body_share& room) {
  const boot_time deadline = env_.clock.boot() + limits_.head_wait;
  head_scan scan(limits_.head_bytes);
  std::optional<server_limits> own_limits;
  for (;;) {
    if (!own_limits && in_.size() > limits_.target_bytes) {
      own_limits = limits_for_long_head();
      scan = head_scan(own_limits->head_bytes);
    }
    const auto verdict = scan.look(in_);
    if (verdict == head_scan::verdict::complete) break;
    if (verdict != head_scan::verdict::more) co_return as_refusal(verdict);
    if (in_.size() > limits_.head_bytes && !room.grow_to(in_.size())) co_return no_room;
    const auto got = co_await fill(deadline, head_read_bytes);
    if (!got && got.error().code == errc::timeout) {
      co_return slow_head;
    }
    if (!got || *got == 0) co_return hung_up;
  }
  std::string_view head(in_.data(), scan.size());
  // Some old clients end a body with an empty line too many.
  if (head.starts_with("\r\n")) head.remove_prefix(2);
  if (head == http2_preface) {
    http2_ = true;
    co_return hung_up;
  }
  if (head.size() - head.find('\n') > limits_.head_bytes) {
    co_return as_refusal(head_scan::verdict::too_long);
  }
  auto refused = refuse_request(head, own_limits ? *own_limits : limits_);
  if (!refused) refused = decoder.head(head, req);
  if (!refused) in_.erase(0, scan.size());
  co_return refused;
}

env::awaitable<std::optional<refusal>> connection::read_body(request_decoder& decoder,
                                                             std::uint64_t bytes_max,
                                                             std::string& body, body_share* room) {
  if (!decoder.has_body()) co_return std::nullopt;
  auto refused = decoder.limit_body(bytes_max);
  if (refused) co_return refused;
  if (decoder.expects_continue() && in_.empty()) {
    constexpr std::string_view go_on = "HTTP/1.1 100 Continue\r\n\r\n";
    auto op = stream_->write(go_on);
    const auto sent =
        co_await env::with_timeout(env_.loop, limits_.head_wait, "100-continue", std::move(op));
    if (!sent) co_return hung_up;
  }
  std::uint64_t received = in_.size();
  upload_pace pace(limits_.body_grace, limits_.body_rate);
  pace.note_bytes(received);
  for (;;) {
    std::size_t taken = 0;
    refused = decoder.body(in_, taken, body);
    in_.erase(0, taken);
    if (room == nullptr) decoder.discard_body();
    if (room != nullptr && !room->grow_to(received)) co_return no_room;
    if (refused || !decoder.has_body()) co_return refused;
    const boot_time waiting_since = env_.clock.boot();
    const auto got = co_await fill(waiting_since + pace.left(), append_bytes_max);
    if (!got && got.error().code == errc::timeout) {
      co_return slow_body;
    }
    if (!got || *got == 0) co_return hung_up;
    received += *got;
    pace.note_wait(env_.clock.boot() - waiting_since);
    pace.note_bytes(*got);
  }
}

env::awaitable<void> connection::handle(const route& found, const request& req, responder& out) {
  env::task_group work(env_.loop);
  env::task_group watching(env_.loop);
  bool done = false;
  looked_at_ = env_.clock.boot();
  work.spawn(run_handler(found, req, out, done, watching));
  watching.spawn(watch(req, out, done, work));
  co_await watching.join();
  co_await work.join();
  co_await door_.ensure_response(found, out);
  if (!out.complete()) out.abort();
}

env::awaitable<void> connection::run_handler(const route& found, const request& req, responder& out,
                                             bool& done, env::task_group& watching) {
  co_await run_route(found, req, out);
  done = true;
  watching.stop();
}

env::awaitable<bool> connection::still_there(const request& req, responder& out, const bool& done,
                                             bool& stopped) {
  out.deliver(in_);
  if (in_.size() >= ahead_bytes_max) {
    // No room to see the end behind so many requests: nobody honest waits long with them.
    co_await env_.loop.sleep(limits_.idle);
    stopped = co_await env::is_cancelled();
    co_return false;
  }
  auto readable = stream_->wait_readable();
  const auto ready =
      co_await env::with_timeout(env_.loop, limits_.look_every, "the client", std::move(readable));
  if (done) co_return false;
  if (!ready && ready.error().code == errc::timeout) co_return look_at_client(req, out);
  // A client that keeps sending, as over a WebSocket, must not escape this.
  const bool look_due = env_.clock.boot() - looked_at_ >= limits_.look_every;
  if (ready && look_due && !look_at_client(req, out)) co_return false;
  stopped = !ready && ready.error().code == errc::cancelled;
  if (stopped) co_return false;
  const auto got = append_now(*stream_, in_, head_read_bytes);
  co_return got ? *got > 0 : got.error().code == errc::busy;
}

bool connection::look_at_client(const request& req, responder& out) {
  looked_at_ = env_.clock.boot();
  out.note_silence(limits_.look_every);
  if (state_.keeper != nullptr && !state_.keeper->may_stay(req)) return false;
  return !stream_->deserted();
}

env::awaitable<void> connection::watch(const request& req, responder& out, const bool& done,
                                       env::task_group& work) {
  bool stopped = false;
  bool there = true;
  while (there) there = co_await still_there(req, out, done, stopped);
  if (done) co_return;
  if (!stopped) metrics_.clients_gone.add();
  const route* const found = routes_.find(req.method, req.path).found;
  if (!stopped && found != nullptr && found->outlives_client) co_return;
  out.cancel();
  work.stop();
}

env::awaitable<void> connection::linger() {
  if (!stream_->shutdown_send()) co_return;
  const boot_time deadline = env_.clock.boot() + linger_wait;
  for (std::size_t dropped = 0; dropped < linger_bytes_max;) {
    in_.clear();
    const auto got = co_await fill(deadline, append_bytes_max);
    if (!got || *got == 0) co_return;
    dropped += *got;
  }
}

env::awaitable<void> serve_connection(env::environment env, std::unique_ptr<env::stream> stream,
                                      const router& routes, const server_limits& limits,
                                      server_metrics& metrics, server_state& state, bool spare) {
  connection served(env, std::move(stream), routes, limits, metrics, state, spare);
  co_await served.run();
}

}  // namespace oklog::http
