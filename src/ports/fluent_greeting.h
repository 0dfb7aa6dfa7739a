// The shared-key handshake of Fluent Forward: HELO from us, PING from the client, PONG from us.
// Pure.
#pragma once

#include <string>
#include <string_view>

namespace oklog::node {

class fluent_greeting {
 public:
  // `nonce`: random, and different for each connection.
  fluent_greeting(std::string key, std::string nonce)
      : key_(std::move(key)), nonce_(std::move(nonce)) {}

  std::string helo() const;
  struct answer {
    std::string pong;
    std::string why;  // why it is rejected; empty: accepted
  };
  // `ping`: one whole message.
  answer check(std::string_view ping) const;

 private:
  std::string key_;
  std::string nonce_;
};

// The acknowledgement of a chunk.
std::string fluent_ack(std::string_view chunk);

}  // namespace oklog::node
