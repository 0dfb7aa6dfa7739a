// A gate authenticates requests and checks permissions. Without one, a server accepts all requests.
#pragma once

#include <optional>
#include <string_view>

#include "oklog/http/message.h"
#include "oklog/http/router.h"

namespace oklog::http {

// The reason why a request was rejected. The message never includes text from the client. Status 0
// closes the connection without a response.
struct refusal {
  unsigned status = 0;
  std::string_view sentence;
  std::string_view code = {};  // If not empty, this code is sent in X-Oklog-Refusal.
};

struct request_outcome {
  unsigned status = 0;       // This is 0 if no response was begun.
  bool interrupted = false;  // True if the client did not get a complete response.
};

class gate {
 public:
  virtual ~gate() = default;
  // Called before the body is read. Either sets `r.who` or returns a refusal.
  virtual std::optional<refusal> admit(request& r, const route& to) = 0;
  // Called after the body is read, because a node's signature also covers the body.
  virtual std::optional<refusal> admit_body(const request& r) = 0;
  // Called periodically during a long response. Returning false ends the response.
  virtual bool may_stay(const request& r) = 0;
  // Called before admit(), so that the gate can wait briefly for data that admit() needs.
  virtual env::awaitable<void> prepare(const request& /*r*/) { co_return; }
  // Called once for each request that has a route, even if it was refused before admit().
  virtual void finish(const request& /*r*/, const route& /*to*/, request_outcome /*outcome*/) {}
};

}  // namespace oklog::http
