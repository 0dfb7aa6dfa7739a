// The ways to write one IP address. Entries are in lower case.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace oklog {

using ipv4_parts = std::array<std::uint8_t, 4>;
using ipv6_groups = std::array<std::uint16_t, 8>;

// Also one that is mapped into IPv6. Leading zeros are padding, and do not mean octal.
std::optional<ipv4_parts> ipv4_of_entry(std::string_view entry);
// It may have a zone: fe80::1%eth0.
std::optional<ipv6_groups> ipv6_of_entry(std::string_view entry);

std::string usual_spelling(const ipv4_parts& address);
// "203.000.113.007", "ffff:cb00:7107"
std::vector<std::string> rare_spellings(const ipv4_parts& address);
// False if the latter stands at this place, but as a part of an address that is not a mapped one.
bool keeps_its_meaning(std::string_view spelling, std::string_view text, std::size_t at);

// An IPv6 address has too many spellings to name them. Each begins with one of these texts,
std::vector<std::string> ipv6_beginnings(const ipv6_groups& address);
// and contains all of these.
std::vector<std::string> ipv6_constant_pieces(const ipv6_groups& address);

struct written_ipv6 {
  ipv6_groups address;
  std::size_t size;
};
// The address that begins at this place of a line, without a port that follows.
std::optional<written_ipv6> ipv6_at(std::string_view text, std::size_t at);

}  // namespace oklog
