// The interface through which the authorizer verifies single sign-on tokens. Event loop only.
#pragma once

#include <optional>
#include <string_view>
#include <variant>

#include "oklog/access/rules.h"
#include "oklog/http/gate.h"

namespace oklog::node {

class sign_on {
 public:
  using verdict = std::variant<access::person, http::refusal>;

  virtual ~sign_on() = default;
  // May wait a few seconds for new keys from the issuer if the token's signing key is unknown.
  virtual env::awaitable<void> find_key(std::string_view token) = 0;
  virtual verdict identify(std::string_view token) const = 0;
  // Identifies a user who signed in through the web UI. Returns nullopt if the request has no
  // cookie from such a sign-in.
  virtual std::optional<verdict> resume(const http::request& r) const = 0;
};

}  // namespace oklog::node
