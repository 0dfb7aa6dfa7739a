#include "oklog/access/network.h"

namespace oklog::access {
namespace {

constexpr ip_bytes loopback_v6{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};
constexpr ip_bytes loopback_v4{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff, 127, 0, 0, 1};

}  // namespace

bool network::contains(const ip_bytes& other) const {
  if (is_prefix_of(other)) return true;
  if (other == loopback_v6) return is_prefix_of(loopback_v4);
  return other == loopback_v4 && is_prefix_of(loopback_v6);
}

std::optional<network> parse_network(std::string_view text) {
  const auto parsed = parse_ip_network(text);
  if (!parsed) return std::nullopt;
  return network{*parsed};
}

}  // namespace oklog::access
