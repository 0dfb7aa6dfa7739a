// The networks of a condition: client<<10.0.0.0/8,fd00::/8.
#pragma once

#include <string_view>
#include <vector>

#include "oklog/base/ip_network.h"
#include "oklog/base/result.h"

namespace oklog {

class network_set {
 public:
  // Error: invalid.
  static result<network_set> parse(std::string_view text);

  // Whether the value is an address in one of them. It may have a port, or be a list with commas as
  // in X-Forwarded-For, of which one address is enough.
  bool has(std::string_view value) const;

 private:
  std::vector<ip_network> networks_;
};

// Whether the text is a valid set, and more than single addresses.
bool names_networks(std::string_view text);

}  // namespace oklog
