// The server's side of a WebSocket (RFC 6455) over which only the server has something to say. The
// client's messages are checked and dropped. Loop thread only.
//
//   CO_TRY(websocket::check(request, out));
//   websocket socket(env, request, out);
//   co_await socket.serve(talk(socket));     // which calls accept(), then send_text()
//
// If the handler is stopped, as when the node shuts down or a token is revoked, the connection is
// closed without a close frame. Clients take that for a broken connection, and connect again.
//
// Pages of other sites get no further than any other request: the server refuses their Origin.
#pragma once

#include <chrono>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "oklog/env/event.h"
#include "oklog/env/task_group.h"
#include "oklog/http/responder.h"

namespace oklog::http {

inline constexpr duration websocket_ping_every = std::chrono::seconds(1);
// A client that has sent nothing for this long, not even a pong, counts as gone.
inline constexpr duration websocket_silence_max = std::chrono::minutes(2);
inline constexpr std::size_t websocket_message_bytes_max = std::size_t{64} * 1024;  // from a client

class frame_decoder;

class websocket {
 public:
  // Error: invalid, if `r` is not a valid handshake. `out` gets the headers for that refusal.
  static result<> check(const request& r, responder& out);

  // REQUIRES: check() has passed. `r` and `out` outlive it.
  websocket(env::environment env, const request& r, responder& out);
  ~websocket();
  websocket(const websocket&) = delete;
  websocket& operator=(const websocket&) = delete;

  // Runs `work`, and meanwhile pings the client and answers its pings. Stops `work` once the client
  // closes, breaks the protocol or falls silent. Until accept(), `work` may answer in plain HTTP.
  env::awaitable<void> serve(env::awaitable<void> work);

  // Answers 101.
  env::awaitable<result<>> accept();
  // From any task; messages are sent in turn. `text` is UTF-8. Errors: those of responder::write().
  env::awaitable<result<>> send_text(std::string_view text);
  // Closes with the code 1011.
  env::awaitable<void> close_with_error(std::string_view reason);

 private:
  void receive(std::string_view bytes);
  env::awaitable<result<>> send(std::string frame, bool is_last);
  env::awaitable<result<>> send_control_frames();
  env::awaitable<void> keep_alive();
  env::awaitable<void> stop_all_after(env::awaitable<void> task);

  env::environment env_;
  const request& request_;
  responder& out_;
  std::unique_ptr<frame_decoder> decoder_;
  env::task_group tasks_;
  env::event reply_due_;
  env::event writer_done_;
  std::list<const std::string*> writers_;  // frames to send; the first is being written
  std::optional<std::string> pong_;   // the payload of the newest ping that is not answered yet
  std::optional<std::string> close_;  // the payload to close with
  boot_time heard_at_{};
  boot_time ping_at_{};
  bool closed_ = false;
};

}  // namespace oklog::http
