// The answer to one request, in the hands of its handler. Either all at once:
//
//   co_return co_await out.send_text(200, body);
//
// or as a stream: begin() sends the head AT ONCE, each write() is with the kernel when it returns,
// end() completes the answer. A handler that returns without end() has its client see a reset: an
// incomplete answer never looks complete. To HEAD, begin() is the whole answer: it fails with
// cancelled, as does all that follows, so that nobody works for a body that is not sent.
//
// Owned by the connection, which outlives the handler. Loop thread only, but for cancel_flag().
// Errors of all calls: closed (the client has gone), timeout (it does not read), cancelled. After
// the first one all later calls fail too, so that a handler may look at the last result only.
#pragma once

#include <atomic>
#include <functional>
#include <list>
#include <optional>
#include <string>
#include <string_view>

#include "oklog/env/env.h"
#include "oklog/http/message.h"

namespace oklog::http {

// The headers of a JSON answer. Routes differ in these, and released clients may depend on that.
enum class json_headers {
  plain,          // Content-Type: application/json
  utf8,           // with "; charset=utf-8"
  utf8_no_store,  // and with Cache-Control: no-store
};

// A complete response that has not been sent yet.
struct whole_response {
  unsigned status = 0;
  header_list headers;
  std::string body;
  header_list trailers;
};

// The body of an error response, for a protocol that does not use plain text.
struct error_body {
  std::string_view content_type;
  std::string bytes;
  std::optional<unsigned> status = {};  // If set, this replaces the error's own status.
};

class responder {
 public:
  struct options {
    bool head_only = false;  // HEAD: everything but the body
    bool http10 = false;     // streams end by closing, without trailers
    bool keep_alive = true;
    duration send_stall{};
    // If true, send() and send_error() respond as a gRPC server does.
    bool grpc = false;
    // Encodes the message of send_error(). If it is null or returns nullopt, the body is text.
    std::function<std::optional<error_body>(unsigned status, std::string_view sentence)> encode;
    // If this is set, it receives the response, and nothing is written to the stream. HTTP/2 uses
    // it. The handler must not call begin() or upgrade().
    std::function<void(whole_response)> hand_over;
    std::function<void()> release_body;  // Implements release_request_body(). May be empty.
  };
  responder(env::environment env, env::stream& to, const options& how);
  responder(const responder&) = delete;
  responder& operator=(const responder&) = delete;

  // Adds a header to the head that is not sent yet. Control bytes are sent as '?'. Framing headers
  // (Content-Length, Transfer-Encoding, Connection, Date) are ours and ignored here. 429 and 503
  // get a Retry-After where there is none.
  void set(std::string_view name, std::string_view value);
  // From begin() on: where nothing has been said for some seconds, the client is sent `sign`, so
  // that neither it nor a proxy between takes a long search for a dead node. REQUIRES: each write()
  // ends where `sign` may stand.
  void say_while_silent(std::string sign) { sign_ = std::move(sign); }

  // Frees the request's body and its share of the server's memory for bodies. A handler calls this
  // before a long wait, and must not use the body afterwards.
  void release_request_body() {
    if (how_.release_body) how_.release_body();
  }

  env::awaitable<result<>> send(unsigned status, std::string_view body);
  env::awaitable<result<>> send(unsigned status, header_list headers, std::string_view body);
  // These two own their body, so a handler can return them without being a coroutine.
  env::awaitable<result<>> send_text(unsigned status, std::string body);
  env::awaitable<result<>> send_json(unsigned status, std::string body, json_headers headers);
  // "sentence\n" as text/plain, unless the options choose another encoding. The sentence must hold
  // nothing that the client sent.
  env::awaitable<result<>> send_error(unsigned status, std::string_view sentence);

  // Announce trailers by set("Trailer", "X-A, X-B").
  env::awaitable<result<>> begin(unsigned status);
  env::awaitable<result<>> begin(unsigned status, header_list headers);
  env::awaitable<result<>> write(std::string_view bytes);
  env::awaitable<result<>> end();
  env::awaitable<result<>> end(header_list trailers);
  // Answers 101. From then on write() sends its bytes as they are, and `receive` is given what the
  // client sends, until end() or stop_receiving(). The connection is closed after the handler.
  using receiver = std::function<void(std::string_view bytes)>;
  env::awaitable<result<>> upgrade(std::string_view protocol, receiver receive);
  void stop_receiving() { receive_ = nullptr; }
  // Resets the connection: the client sees an error, never a clean end.
  void abort();

  // The client has gone or the node stops: the client has disconnected. The handler's own waits
  // fail with errc::cancelled at that moment; work on the pool asks the flag, which lives as long
  // as this.
  bool cancelled() const { return cancelled_.load(std::memory_order_relaxed); }
  const std::atomic<bool>& cancel_flag() const { return cancelled_; }

  // For the connection.
  void cancel() { cancelled_.store(true, std::memory_order_relaxed); }
  // After upgrade(), takes all of `in`.
  void deliver(std::string& in);
  bool begun() const { return state_ != state::fresh; }
  bool complete() const { return state_ == state::complete; }
  bool keep_alive() const { return how_.keep_alive; }
  // Returns 0 before begin() or send(). For a gRPC error, it returns the equivalent HTTP status.
  unsigned status() const { return status_; }
  // Now and then, while the handler works. `every`: how often.
  void note_silence(duration every);
  env::endpoint client() const { return to_.remote(); }

  // Since when the client has not taken all of the last piece; nothing where it has.
  std::optional<boot_time> stalled_since() const { return stalled_since_; }

 private:
  enum class state { fresh, streaming, complete, broken };

  header_list all_headers(unsigned status) const;
  std::string head(unsigned status) const;
  env::awaitable<result<>> send_http1(unsigned status, std::string_view body);
  env::awaitable<result<>> send_whole(whole_response whole);
  env::awaitable<result<>> put(std::string_view bytes);
  env::awaitable<result<>> put_all(std::string_view bytes);

  env::environment env_;
  env::stream& to_;
  options how_;
  header_list headers_;
  std::string framing_;  // Content-Length or Transfer-Encoding, with CR LF
  std::string buffer_;
  state state_ = state::fresh;
  unsigned status_ = 0;
  bool upgraded_ = false;
  receiver receive_;
  std::string sign_;
  std::string owed_;  // the rest of a sign of life that was taken in part
  boot_time said_at_{};
  std::optional<boot_time> stalled_since_;
  std::atomic<bool> cancelled_{false};
};

// The one whose client has taken longest to read what it was sent, if it has not since `before`.
responder* longest_stalled(const std::list<responder*>& all, boot_time before);

}  // namespace oklog::http
