// Defines a caller whose token is short-lived, and may have to be renewed before a request.
#pragma once

#include "oklog/env/caller.h"
#include "oklog/env/env.h"

namespace oklog::env {

class renewing_caller : public caller {
 public:
  // Returns true if the token has expired or is about to. Nodes close the streams of such a token.
  virtual bool needs_renewal() const = 0;
  // Called before a request if needs_renewal() is true. After an error, the request is not sent.
  virtual awaitable<result<>> renew() = 0;
  // Returns true if the caller currently uses a token that it can renew.
  virtual bool is_signed_in() const = 0;
};

// Returns the environment's caller if it is signed in, and otherwise null.
inline renewing_caller* signed_in_caller(const environment& env) {
  auto* const self = dynamic_cast<renewing_caller*>(env.self);
  return self != nullptr && self->is_signed_in() ? self : nullptr;
}

}  // namespace oklog::env
