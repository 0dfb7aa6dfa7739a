// The server's side of an HTTP/2 connection as a codec, which converts bytes to requests and
// responses to bytes. It does no I/O and has no clock. This is the only code that uses nghttp2.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "oklog/http/gate.h"
#include "oklog/http/limits.h"
#include "oklog/http/responder.h"

namespace oklog::http {

using stream_id = std::int32_t;

class http2_session {
 public:
  // These functions are called from receive() and take_output(), so they must not call either.
  class listener {
   public:
    virtual ~listener() = default;
    // A request's headers have arrived. If they are not acceptable, `refused` is set and `head`
    // may be incomplete. If they are too long even to be decoded, the session ends as soon as the
    // request has a response.
    virtual void on_head(stream_id id, request head, std::optional<refusal> refused) = 0;
    virtual void on_body(stream_id id, std::string_view bytes) = 0;
    virtual void on_end(stream_id id) = 0;
    // A stream was reset before it got a response. This can also happen before on_head().
    virtual void on_reset(stream_id id) = 0;
  };

  // Both arguments must outlive the session.
  http2_session(const server_limits& limits, listener& to);
  ~http2_session();
  http2_session(const http2_session&) = delete;
  http2_session& operator=(const http2_session&) = delete;

  // Processes bytes from the client, beginning with its preface.
  void receive(std::string_view bytes);
  // Appends the bytes that are ready to be sent.
  void take_output(std::string& out);
  // Does nothing if the stream was reset. If the request has not ended, the client is told to stop.
  void respond(stream_id id, whole_response response);

  // Sends a GOAWAY that asks the client to start no more requests, but still accepts them.
  void announce_shutdown();
  // Sends a GOAWAY that names the last accepted request, so that the client can resend later ones.
  void stop_accepting();
  // Ends the session with a GOAWAY that contains `why`.
  void terminate(std::string_view why);

  // Returns the stream whose request headers have begun to arrive but are incomplete, if any.
  std::optional<stream_id> incomplete_head() const;
  // Returns true if the connection should be closed once the output has been sent.
  bool finished() const;
  // Returns the error that ended the session, or an empty string.
  const std::string& problem() const;

 private:
  struct impl;
  std::unique_ptr<impl> impl_;
};

}  // namespace oklog::http
