// IPv4 and IPv6 networks, as given to from: in the access file and to -proxy.
#pragma once

#include <optional>
#include <string_view>

#include "oklog/base/ip_network.h"

namespace oklog::access {

using oklog::ip_bytes;
using oklog::parse_ip;

struct network : ip_network {
  // 127.0.0.1 and ::1 are the same machine: a network that contains one contains both.
  bool contains(const ip_bytes& other) const;
};
std::optional<network> parse_network(std::string_view text);

}  // namespace oklog::access
