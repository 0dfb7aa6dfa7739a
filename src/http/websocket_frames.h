// The frames of a WebSocket (RFC 6455) as a server reads and writes them, without extensions. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace oklog::http {

enum class frame_type : std::uint8_t {
  continuation = 0,
  text = 1,
  binary = 2,
  close = 8,
  ping = 9,
  pong = 10,
};

inline constexpr std::size_t control_payload_max = 125;

// One frame that is a whole message.
std::string server_frame(frame_type type, std::string_view payload);
// The reason is cut to fit, and made valid UTF-8.
std::string close_payload(std::uint16_t code, std::string_view reason);

struct client_message {
  frame_type type = frame_type::text;  // never continuation
  // Of a close: what to answer with. That is the client's own code, or what it has done wrong.
  std::string payload;
  friend bool operator==(const client_message&, const client_message&) = default;
};

// Puts a client's messages together from its bytes, however these are cut. A violation of the
// protocol becomes a close, and nothing follows a close.
class frame_decoder {
 public:
  explicit frame_decoder(std::size_t message_bytes_max) : message_bytes_max_(message_bytes_max) {}

  // The caller takes all messages before it adds more, which bounds the memory.
  void add(std::string_view bytes);
  std::optional<client_message> next();

 private:
  struct frame_head;
  static std::optional<frame_head> read_head(std::string_view bytes);
  std::optional<client_message> refuse(const frame_head& head) const;
  std::optional<client_message> take(const frame_head& head, std::string payload);

  std::size_t message_bytes_max_;
  std::string in_;
  std::size_t used_ = 0;                   // of in_
  std::optional<client_message> partial_;  // its last fragment is still to come
  bool closed_ = false;
};

}  // namespace oklog::http
