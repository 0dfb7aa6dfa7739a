// The address and credentials of a RabbitMQ broker: "amqp://user:pass@host:5672/vhost".
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/base/time.h"

namespace oklog::input {

struct amqp_address {
  bool tls = false;  // amqps://
  std::string host = "localhost";
  std::uint16_t port = 5672;
  std::string user = "guest";
  std::string password = "guest";
  std::string vhost = "/";
  duration heartbeat = std::chrono::seconds(30);  // whole seconds; 0: none
  duration connect_limit = std::chrono::seconds(5);
  // Of TLS: files in PEM. Empty: the system's authorities; no certificate of ours.
  std::string authorities;
  std::string certificate;
  std::string key;
  bool verify = true;
  std::vector<std::string> ignored;  // parameters that mean nothing here

  // "host:5672/vhost", for people: without user and password.
  std::string shown() const;
};

// Parses it as the clients of Go and RabbitMQ do: no path, "/" and "/%2F" all mean the vhost "/".
// Parameters: heartbeat (seconds), connection_timeout (ms), cacertfile, certfile, keyfile, verify.
// Error: invalid; it never contains a password.
result<amqp_address> parse_amqp_url(std::string_view url);

}  // namespace oklog::input
