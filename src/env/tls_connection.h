// A connection that uses TLS, or whose protocol is not known yet. It is shared between its stream
// and the coroutines that wait on it, because those may outlive the stream.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "env/handshake_limiter.h"
#include "env/tls_engine.h"
#include "oklog/base/seldom.h"
#include "oklog/env/event.h"
#include "oklog/env/tls.h"

namespace oklog::env {

// Holds the state that all connections of one listener share.
struct tls_acceptor {
  tls_acceptor(environment e, tls_policy t, std::uint16_t local_port, unsigned at_once)
      : env(e), terms(std::move(t)), port(local_port), turns(at_once) {}

  void note_handshake(const endpoint& client, std::string_view problem);
  void note_failure(const endpoint& client, std::string_view why);
  void note_refusal(const endpoint& client, bool speaks_tls);
  void report_failure(const endpoint& client, std::string reason, bool abandoned) const;

  environment env;
  tls_policy terms;
  std::uint16_t port;
  handshake_limiter turns;
  // These members rate-limit the log messages.
  seldom bad_certificates;
  seldom failures;
  seldom refusals;
};

class tls_connection : public std::enable_shared_from_this<tls_connection> {
 public:
  // Creates the server side of a connection. It is not known yet whether the client uses TLS.
  tls_connection(environment env, std::unique_ptr<stream> below,
                 std::shared_ptr<tls_acceptor> acceptor);
  // Creates the client side of a connection, which starts the handshake.
  tls_connection(environment env, std::unique_ptr<stream> below,
                 std::shared_ptr<const tls_keys> keys, const std::string& host,
                 const char* ca_setting);

  // These functions behave like their counterparts in `stream`.
  result<std::size_t> read_now(char* out, std::size_t size);
  result<std::size_t> write_now(std::string_view bytes);
  result<> shutdown_send();
  result<bool> delivered() const;
  void close(bool abort);
  stream& below() { return *below_; }
  const stream& below() const { return *below_; }

  bool is_plain() const { return kind_ == kind::plain && begun_.empty(); }
  bool is_secure() const { return kind_ == kind::secure; }
  std::string peer() const { return is_secure() ? engine_->peer() : ""; }

  static awaitable<result<>> until_readable(std::shared_ptr<tls_connection> c);
  static awaitable<result<>> write(std::shared_ptr<tls_connection> c, std::string_view bytes);
  // Runs the handshake, or rejects a client that is not allowed. Fails if the handshake fails.
  static awaitable<result<>> shake(std::shared_ptr<tls_connection> c);

 private:
  enum class kind {
    unknown,   // Fewer than three bytes have arrived.
    plain,     //
    unwanted,  // A plain client where TLS is required, or a TLS client with no certificate set up.
    shaking,   // The handshake is in progress.
    secure,    //
    lost,      // The connection has failed, and `why_` holds the error.
  };

  static awaitable<result<>> shake_alone(std::shared_ptr<tls_connection> c);
  static awaitable<result<>> step(std::shared_ptr<tls_connection> c);
  static awaitable<result<>> until_more(std::shared_ptr<tls_connection> c);
  static awaitable<result<>> until_sent(std::shared_ptr<tls_connection> c);
  static awaitable<void> turn_away(std::shared_ptr<tls_connection> c);
  static awaitable<void> send_rest(std::shared_ptr<tls_connection> c);

  void detect_kind();
  void begin_server();
  void established();
  void lose(error why);
  bool has_news();
  result<std::size_t> read_plain(char* out, std::size_t size);
  result<std::size_t> write_secure(std::string_view bytes);
  void flush();
  void end_in_order();

  environment env_;
  std::unique_ptr<stream> below_;
  std::shared_ptr<tls_acceptor> acceptor_;  // Null on the client side.
  kind kind_ = kind::unknown;
  std::string begun_;         // Bytes that detect_kind() has read ahead.
  std::string_view refusal_;  // The reply to send to a rejected client.
  std::optional<tls_engine> engine_;
  std::optional<error> why_;
  std::optional<error> unwritten_;  // The error that prevents further writes.
  event changed_;
  std::optional<boot_time> until_;  // The deadline for the handshake.
  std::unique_ptr<alarm> linger_;   // Limits how long sending continues after close().
  unsigned waiting_ = 0;            // The number of coroutines waiting to read.
  bool speaks_first_ = false;
  bool busy_shaking_ = false;  // True while a coroutine is running the handshake.
  bool sending_ = false;       // True while send_rest() is running.
  bool end_asked_ = false;     // True if shutdown_send() was called during the handshake.
  bool ending_ = false;        // True once there is nothing more to send.
  bool ended_ = false;         // True once the underlying stream has been shut down.
  bool closed_ = false;
  bool resets_ = false;  // If true, close with a reset so that the peer does not assume success.
};

}  // namespace oklog::env
