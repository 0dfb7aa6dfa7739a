// Authenticates requests and checks their rights. A server without a gate is open to everybody.
#pragma once

#include <optional>
#include <string_view>

#include "oklog/http/message.h"
#include "oklog/http/router.h"

namespace oklog::http {

// Why a request is not served. The sentence never contains anything that the client sent. Status 0
// closes the connection without an answer.
struct refusal {
  unsigned status = 0;
  std::string_view sentence;
  std::string_view code = {};  // for programs, sent as X-Oklog-Refusal; empty: none
};

class gate {
 public:
  virtual ~gate() = default;
  // Called before the body is read. Sets r.who, or refuses.
  virtual std::optional<refusal> admit(request& r, const route& to) = 0;
  // Called with the body, which a node's signature also covers.
  virtual std::optional<refusal> admit_body(const request& r) = 0;
  // Called periodically during a long answer; false ends it.
  virtual bool may_stay(const request& r) = 0;
  // Called before admit(), to wait briefly for what that needs.
  virtual env::awaitable<void> prepare(const request& /*r*/) { co_return; }
};

}  // namespace oklog::http
