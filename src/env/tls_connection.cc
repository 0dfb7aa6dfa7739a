#include "env/tls_connection.h"

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>

#include "env/net_error.h"
#include "oklog/env/task_group.h"

namespace oklog::env {
namespace {

using namespace std::chrono_literals;

constexpr duration handshake_max = 30s;
// How long a rejected peer is given to read the error message.
constexpr duration rejection_linger = 1s;
// How long unsent data may linger after a close.
constexpr duration rest_max = 60s;
// We encrypt this much at a time, which limits what we buffer when the kernel's buffer is full.
constexpr std::size_t write_piece_bytes = std::size_t{64} * 1024;
constexpr std::size_t kept_buffer_bytes = std::size_t{4} * 1024;

// A TLS handshake record starts with the type 22, followed by a version from 3.0 to 3.4.
constexpr std::size_t hello_bytes = 3;
bool may_be_hello(std::string_view s) {
  constexpr std::string_view begin = "\x16\x03";
  return begin.starts_with(s.substr(0, begin.size())) &&
         (s.size() < hello_bytes || static_cast<unsigned char>(s[2]) <= 4);
}

// This is the fatal TLS alert handshake_failure.
constexpr std::string_view no_tls_here("\x15\x03\x01\x00\x02\x02\x28", 7);
constexpr std::string_view tls_for_requests =
    "HTTP/1.1 400 Bad Request\r\n"
    "Connection: close\r\n"
    "Content-Length: 37\r\n"
    "Content-Type: text/plain; charset=utf-8\r\n"
    "\r\n"
    "this port requires TLS: use https://\n";
constexpr std::string_view tls_for_sessions = "ERR 400 this port requires TLS: use tls://\n";
constexpr std::string_view tls_for_lines =
    "this port requires TLS, so nothing was stored. Use tls://, or openssl s_client instead of "
    "nc\n";

constexpr std::string_view left_during_handshake =
    "the client disconnected during the TLS handshake, possibly because it does not trust this "
    "node's certificate";

std::string_view words_for(std::string_view begun) {
  if (begun.starts_with("OKL")) return tls_for_sessions;
  for (const char* verb : {"GET", "HEA", "POS", "PUT", "DEL", "OPT", "PAT"}) {
    if (begun.starts_with(verb)) return tls_for_requests;
  }
  return tls_for_lines;
}

}  // namespace

tls_connection::tls_connection(environment env, std::unique_ptr<stream> below,
                               std::shared_ptr<tls_acceptor> acceptor)
    : env_(env), below_(std::move(below)), acceptor_(std::move(acceptor)), changed_(env.loop) {}

tls_connection::tls_connection(environment env, std::unique_ptr<stream> below,
                               std::shared_ptr<const tls_keys> keys, const std::string& host,
                               const char* ca_setting)
    : env_(env),
      below_(std::move(below)),
      kind_(kind::shaking),
      changed_(env.loop),
      speaks_first_(true) {
  engine_.emplace(std::move(keys), env_.clock.now(), host, ca_setting);
}

void tls_connection::detect_kind() {
  while (kind_ == kind::unknown) {
    char piece[hello_bytes];
    const auto got = below_->read_now(piece, hello_bytes - begun_.size());
    if (!got && got.error().code == errc::busy) return;
    if (!got) return lose(got.error());
    begun_.append(piece, *got);
    if (*got == 0 || !may_be_hello(begun_)) {
      const bool welcome = acceptor_->terms.plain_too || begun_.empty();
      // A POST may be an OTLP export, which also needs a response in its own protocol.
      const bool refused_by_server = !welcome && (begun_ == "PRI" || begun_ == "POS") &&
                                     acceptor_->terms.http2 != http2_choice::never;
      if (refused_by_server) acceptor_->note_refusal(below_->remote(), false);
      kind_ = welcome || refused_by_server ? kind::plain : kind::unwanted;
      refusal_ = words_for(begun_);
    } else if (begun_.size() == hello_bytes) {
      begin_server();
    }
  }
}

void tls_connection::begin_server() {
  auto keys = acceptor_->terms.keys ? acceptor_->terms.keys() : nullptr;
  if (!keys || !keys->own()) {
    kind_ = kind::unwanted;
    refusal_ = no_tls_here;
    return;
  }
  kind_ = kind::shaking;
  engine_.emplace(std::move(keys), env_.clock.now(), acceptor_->terms.http2);
  engine_->received.swap(begun_);
}

void tls_connection::lose(error why) {
  kind_ = kind::lost;
  why_ = std::move(why);
}

bool tls_connection::has_news() {
  if (kind_ == kind::secure) return engine_->has_news();
  return kind_ == kind::lost || (kind_ == kind::plain && !begun_.empty());
}

result<std::size_t> tls_connection::read_plain(char* out, std::size_t size) {
  if (begun_.empty()) return below_->read_now(out, size);
  const std::size_t n = begun_.copy(out, size);
  begun_.erase(0, n);
  if (n == size) return n;
  const auto more = below_->read_now(out + n, size - n);
  // Save any error, because the next read would report EOF again but would not repeat an error.
  if (!more && more.error().code != errc::busy) lose(more.error());
  return n + (more ? *more : 0);
}

result<std::size_t> tls_connection::read_now(char* out, std::size_t size) {
  if (closed_) return fail(errc::closed, "read: the stream is closed");
  detect_kind();
  if (kind_ == kind::plain) return read_plain(out, size);
  if (kind_ == kind::lost) return *why_;
  if (kind_ != kind::secure) return fail(errc::busy, "read: no data is available yet");
  auto got = engine_->read_now(out, size);
  resets_ = resets_ || (!got && got.error().code != errc::busy);
  flush();
  return got;
}

// If we write before the client has sent anything, the connection is assumed not to use TLS.
result<std::size_t> tls_connection::write_now(std::string_view bytes) {
  if (closed_) return fail(errc::closed, "write: the stream is closed");
  detect_kind();
  if (kind_ == kind::unknown) kind_ = kind::plain;
  if (kind_ == kind::plain) return below_->write_now(bytes);
  if (kind_ == kind::lost) return *why_;
  if (kind_ != kind::secure)
    return fail(errc::busy, "write: the TLS handshake is still in progress");
  return write_secure(bytes);
}

result<std::size_t> tls_connection::write_secure(std::string_view bytes) {
  if (ending_) return fail(errc::closed, "write: the stream has been shut down");
  std::size_t taken = 0;
  while (taken < bytes.size() && !sending_ && !unwritten_) {
    const std::string_view piece = bytes.substr(taken, write_piece_bytes);
    TRY(engine_->encrypt(piece));
    taken += piece.size();
    flush();
  }
  if (unwritten_) return *unwritten_;
  if (taken == 0 && !bytes.empty()) return fail(errc::busy, "write: the send buffer is full");
  return taken;
}

// Writes the engine's output to the underlying stream. Any remainder is sent in the background.
void tls_connection::flush() {
  std::string& rest = engine_->to_send;
  std::size_t sent = 0;
  bool room = !sending_;
  while (room && sent < rest.size()) {
    const auto taken = below_->write_now(std::string_view(rest).substr(sent));
    room = taken.has_value();
    if (taken) sent += *taken;
    if (!taken && taken.error().code != errc::busy) {
      unwritten_ = taken.error();
      sent = rest.size();
    }
  }
  rest.erase(0, sent);
  if (sending_) return;
  if (!rest.empty()) {
    sending_ = true;
    boost::asio::co_spawn(env_.loop.executor(), send_rest(shared_from_this()),
                          boost::asio::detached);
  } else if (ending_ && !ended_) {
    ended_ = true;
    const auto told = below_->shutdown_send();
    if (!told && !unwritten_) unwritten_ = told.error();
  }
}

// This coroutine belongs to no task group, because it may have to send data after its stream is
// destroyed. It ends when the underlying stream does, which takes at most a minute.
awaitable<void> tls_connection::send_rest(std::shared_ptr<tls_connection> c) {
  while (!c->engine_->to_send.empty() && !c->unwritten_) {
    std::string piece;
    piece.swap(c->engine_->to_send);
    auto sending = c->below_->write(piece);
    const auto sent = co_await std::move(sending);
    if (!sent) c->unwritten_ = sent.error();
  }
  c->engine_->to_send.clear();
  c->sending_ = false;
  c->flush();
  c->changed_.notify();
  if (c->closed_) {
    c->linger_.reset();
    c->below_->close(c->unwritten_.has_value());
  }
}

void tls_connection::end_in_order() {
  if (ending_) return;
  ending_ = true;
  engine_->send_close_notify();
  flush();
}

result<> tls_connection::shutdown_send() {
  if (closed_) return fail(errc::closed, "shut down: the stream is closed");
  if (kind_ == kind::unknown || kind_ == kind::plain) return below_->shutdown_send();
  if (kind_ == kind::lost) return *why_;
  end_asked_ = true;
  if (kind_ == kind::secure) end_in_order();
  if (unwritten_) return *unwritten_;
  return {};
}

result<bool> tls_connection::delivered() const {
  if (kind_ == kind::unknown || kind_ == kind::plain) return below_->delivered();
  if (kind_ == kind::lost) return *why_;
  if (unwritten_) return *unwritten_;
  return ended_ ? below_->delivered() : false;
}

void tls_connection::close(bool abort) {
  if (closed_) return;
  closed_ = true;
  abort = abort || resets_;
  if (kind_ == kind::secure && !abort) {
    end_in_order();
    if (sending_ && waiting_ == 0) {
      linger_ = env_.loop.call_after(rest_max, [weak = weak_from_this()] {
        if (const auto held = weak.lock()) held->below_->close(true);
      });
      return changed_.notify();
    }
    abort = sending_;
  }
  below_->close(abort);
  changed_.notify();
}

awaitable<result<>> tls_connection::until_readable(std::shared_ptr<tls_connection> c) {
  while (true) {
    const bool cancelled = co_await is_cancelled();
    if (cancelled || c->closed_) co_return stopped("read");
    c->detect_kind();
    if (c->has_news()) co_return result<>();
    if (c->engine_ && c->engine_->to_send.capacity() > kept_buffer_bytes && !c->sending_) {
      c->engine_->to_send.shrink_to_fit();
    }
    const bool plain = c->kind_ == kind::plain;
    const bool shaking = c->kind_ == kind::shaking || c->kind_ == kind::unwanted;
    ++c->waiting_;
    auto waiting = shaking ? shake(c) : c->below_->wait_readable();
    const result<> ready = co_await std::move(waiting);
    --c->waiting_;
    if (plain || (!ready && c->kind_ != kind::lost)) co_return ready;
  }
}

awaitable<result<>> tls_connection::write(std::shared_ptr<tls_connection> c,
                                          std::string_view bytes) {
  while (!bytes.empty()) {
    const bool cancelled = co_await is_cancelled();
    if (cancelled) co_return stopped("write");
    const auto taken = c->write_now(bytes);
    if (taken) bytes.remove_prefix(*taken);
    if (taken) continue;
    if (taken.error().code != errc::busy) co_return taken.error();
    if (c->kind_ == kind::plain) {
      auto rest = c->below_->write(bytes);
      co_return co_await std::move(rest);
    }
    auto room = c->kind_ == kind::secure ? until_sent(c) : shake(c);
    CO_TRY(co_await std::move(room));
  }
  if (c->sending_) {
    auto room = until_sent(c);
    CO_TRY(co_await std::move(room));
  }
  if (c->unwritten_) co_return *c->unwritten_;
  co_return result<>();
}

awaitable<result<>> tls_connection::until_sent(std::shared_ptr<tls_connection> c) {
  while (c->sending_) {
    co_await c->changed_.wait();
    const bool cancelled = co_await is_cancelled();
    if (cancelled || c->closed_) co_return stopped("write");
  }
  co_return result<>();
}

awaitable<result<>> tls_connection::shake(std::shared_ptr<tls_connection> c) {
  if (c->busy_shaking_) {
    co_await c->changed_.wait();
    co_return result<>();
  }
  c->busy_shaking_ = true;
  auto steps = shake_alone(c);
  const result<> done = co_await std::move(steps);
  c->busy_shaking_ = false;
  c->changed_.notify();
  co_return done;
}

awaitable<result<>> tls_connection::shake_alone(std::shared_ptr<tls_connection> c) {
  if (c->kind_ == kind::unwanted) {
    co_await turn_away(c);
    co_return result<>();
  }
  if (!c->until_) c->until_ = c->env_.clock.boot() + handshake_max;
  while (c->kind_ == kind::shaking) {
    auto one = step(c);
    const result<> done = co_await std::move(one);
    if (done) continue;
    if (done.error().code == errc::cancelled) co_return done;
    const error& why = done.error();
    const bool is_refusal = c->acceptor_ && why.code == errc::invalid;
    c->lose(is_refusal ? fail(errc::conflict, "the TLS handshake failed: " + why.what) : why);
    if (!c->acceptor_) co_return done;
    c->acceptor_->note_failure(c->below_->remote(), why.what);
    std::string reason = c->why_->what;
    if (why.code == errc::closed) reason = left_during_handshake;
    c->acceptor_->report_failure(c->below_->remote(), std::move(reason), !is_refusal);
    co_return done;
  }
  co_return result<>();
}

awaitable<result<>> tls_connection::step(std::shared_ptr<tls_connection> c) {
  tls_engine& engine = *c->engine_;
  if (!c->speaks_first_ && engine.received.empty()) {
    auto more = until_more(c);
    co_return co_await std::move(more);
  }
  if (c->acceptor_) {
    const bool turn = co_await c->acceptor_->turns.take(c->env_.loop);
    if (!turn) co_return stopped("TLS handshake");
  }
  c->speaks_first_ = false;
  const tls_step done = co_await offload(c->env_.loop, [&engine] { return engine.shake(); });
  if (c->acceptor_) c->acceptor_->turns.give_back();
  if (c->closed_) co_return stopped("TLS handshake");
  c->flush();
  if (done == tls_step::failed) co_return fail(errc::invalid, engine.problem());
  if (done == tls_step::done) c->established();
  co_return result<>();
}

awaitable<result<>> tls_connection::until_more(std::shared_ptr<tls_connection> c) {
  while (true) {
    char piece[2048];
    const auto got = c->below_->read_now(piece, sizeof piece);
    if (got && *got == 0)
      co_return fail(errc::closed, "the peer closed the connection during the TLS handshake");
    if (got) {
      c->engine_->received.append(piece, *got);
      co_return result<>();
    }
    if (got.error().code != errc::busy) co_return got.error();
    const duration left = *c->until_ - c->env_.clock.boot();
    if (left <= duration::zero()) {
      co_return fail(errc::timeout,
                     "the TLS handshake timed out after " + format_duration(handshake_max));
    }
    auto readable = c->below_->wait_readable();
    const auto ready =
        co_await with_timeout(c->env_.loop, left, "TLS handshake", std::move(readable));
    if (!ready && ready.error().code != errc::timeout) co_return ready.error();
  }
}

void tls_connection::established() {
  kind_ = kind::secure;
  engine_->read_from(*below_);
  if (acceptor_) acceptor_->note_handshake(below_->remote(), engine_->problem());
  if (end_asked_) end_in_order();
}

// Resets the connection, because a sender would take a normal close as proof of delivery. As after
// a failed handshake, reads then fail with `conflict`.
awaitable<void> tls_connection::turn_away(std::shared_ptr<tls_connection> c) {
  c->resets_ = true;
  const bool speaks_tls = c->refusal_ == no_tls_here;
  const char* const reason = speaks_tls ? "the client uses TLS, but this node has no -tls.cert"
                                        : "this port requires TLS. Enable TLS in the client";
  c->acceptor_->note_refusal(c->below_->remote(), speaks_tls);
  c->acceptor_->report_failure(c->below_->remote(), reason, false);
  (void)c->below_->write_now(c->refusal_);
  (void)c->below_->shutdown_send();
  const boot_time until = c->env_.clock.boot() + rejection_linger;
  bool there = true;
  while (there) {
    auto readable = c->below_->wait_readable();
    const duration left = std::max(until - c->env_.clock.boot(), duration::zero());
    const auto ready = co_await with_timeout(
        c->env_.loop, left, "waiting for the client to disconnect", std::move(readable));
    char dropped[2048];
    const auto got = c->below_->read_now(dropped, sizeof dropped);
    there = ready && (got ? *got > 0 : got.error().code == errc::busy);
  }
  c->lose(fail(errc::conflict, reason));
}

void tls_acceptor::report_failure(const endpoint& client, std::string reason,
                                  bool abandoned) const {
  if (terms.on_failure) terms.on_failure({port, client, std::move(reason), abandoned});
}

void tls_acceptor::note_handshake(const endpoint& client, std::string_view problem) {
  terms.counters.handshakes.add();
  if (problem.empty()) return;
  if (const auto times = bad_certificates.note(env.clock.boot())) {
    env.log.warn("a client's certificate could not be verified",
                 {{"client", format(client)}, {"why", problem}, {"times", times}});
  }
}

void tls_acceptor::note_failure(const endpoint& client, std::string_view why) {
  terms.counters.failed.add();
  if (const auto times = failures.note(env.clock.boot())) {
    env.log.warn("a TLS handshake failed",
                 {{"client", format(client)}, {"why", why}, {"times", times}});
  }
}

void tls_acceptor::note_refusal(const endpoint& client, bool speaks_tls) {
  terms.counters.refused.add();
  const auto times = refusals.note(env.clock.boot());
  if (times == 0) return;
  env.log.warn(speaks_tls ? "rejected a TLS client because this node has no certificate; set "
                            "-tls.cert to enable TLS, or turn off TLS in the client"
                          : "rejected an unencrypted connection because -tls.require is set",
               {{"client", format(client)}, {"times", times}});
}

}  // namespace oklog::env
