// IPv4 and IPv6 addresses and networks.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

namespace oklog {

// IPv4 is stored as ::ffff:a.b.c.d, as on a dual-stack socket.
using ip_bytes = std::array<std::uint8_t, 16>;
// Also accepts brackets, and a zone (fe80::1%eth0).
std::optional<ip_bytes> parse_ip(std::string_view text);

struct ip_network {
  ip_bytes ip{};
  unsigned bits = 0;  // of the 128

  bool is_prefix_of(const ip_bytes& address) const;
};
// "10.1.0.0/16", "fd00::/8", or one address. Bits after the prefix are ignored.
std::optional<ip_network> parse_ip_network(std::string_view text);

}  // namespace oklog
