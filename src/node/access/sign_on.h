// What the authorizer needs from whoever checks the signed tokens of people. Loop thread only.
#pragma once

#include <string_view>
#include <variant>

#include "oklog/access/rules.h"
#include "oklog/http/gate.h"

namespace oklog::node {

class sign_on {
 public:
  using verdict = std::variant<access::person, http::refusal>;

  virtual ~sign_on() = default;
  // If no known key has signed the token, may wait a few seconds for new ones.
  virtual env::awaitable<void> find_key(std::string_view token) = 0;
  virtual verdict identify(std::string_view token) const = 0;
};

}  // namespace oklog::node
