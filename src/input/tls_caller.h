// Towards servers of other systems only TLS is used: they must not get our cluster's token.
#pragma once

#include <memory>
#include <utility>

#include "oklog/env/caller.h"
#include "oklog/env/env.h"

namespace oklog::input {

class tls_caller final : public env::caller {
 public:
  explicit tls_caller(std::shared_ptr<const env::tls_keys> keys = {}) : keys_(std::move(keys)) {}
  void use(std::shared_ptr<const env::tls_keys> keys) { keys_ = std::move(keys); }

  std::optional<env::tls_start> tls(const env::address& to) override {
    if (!to.tls || !keys_) return std::nullopt;
    return env::tls_start{keys_, to.host};
  }
  std::optional<env::proof_header> prove(const env::address&, const env::stream&,
                                         const env::outgoing_request&) override {
    return std::nullopt;
  }

 private:
  std::shared_ptr<const env::tls_keys> keys_;  // null: no server takes TLS
};

inline env::environment called_by(env::environment env, env::caller& who) {
  env.self = &who;
  return env;
}

}  // namespace oklog::input
