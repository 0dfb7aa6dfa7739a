// The location of a key in etcd, and the credentials for it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/env/address.h"

namespace oklog::input {

struct etcd_endpoint {
  std::vector<env::address> members;  // Never empty.
  std::string user;                   // If empty, the agent does not log in.
  std::string password;
  std::string key;  // Any "%s" is replaced with the agent's ID.

  // Returns "etcd://e1:2379,e2:2379/key" for display, without the user name and password.
  std::string shown() const;
};

// Parses a URL such as "etcd://user:password@e1:2379,[::1]:2379/logagent/%s/collect_config". On
// failure, the `invalid` error never contains a password.
result<etcd_endpoint> parse_etcd_url(std::string_view url);

// Returns an agent's key by replacing each "%s" in the pattern with `id`.
std::string key_of(std::string_view pattern, std::string_view id);

}  // namespace oklog::input
