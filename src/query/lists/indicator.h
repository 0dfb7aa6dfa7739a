// What an entry of a list is, as far as its form shows. Entries are in lower case.
#pragma once

#include <cstdint>
#include <string_view>

namespace oklog {

enum class indicator_kind : std::uint8_t {
  none,
  address,  // IP or MAC
  network,  // also a range, and an address with a part that is no byte: 203.0.113.*
  hash,
  domain,
  mail,
  place,  // a host with a scheme, a port or a path
};

indicator_kind indicator_kind_of(std::string_view entry);

// Whether an address, hash or domain is anywhere in the text.
bool mentions_indicator(std::string_view text);

// "*.evil.com" is ".evil.com", "evil.com." is "evil.com", and "1.2.3.4/32" is "1.2.3.4".
std::string_view as_logs_write_it(std::string_view entry);

}  // namespace oklog
