// The location of a key in etcd, and the credentials for it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/env/address.h"

namespace oklog::input {

struct etcd_place {
  std::vector<env::address> members;  // at least one
  std::string user;                   // empty: no login
  std::string password;
  std::string key;  // with "%s" for the agent's id

  // "etcd://e1:2379,e2:2379/key", for people: without user and password.
  std::string shown() const;
};

// "etcd://user:password@e1:2379,[::1]:2379/logagent/%s/collect_config". Error: invalid; it never
// repeats a password.
result<etcd_place> parse_etcd_url(std::string_view url);

// The key of one agent.
std::string key_of(std::string_view pattern, std::string_view id);

}  // namespace oklog::input
