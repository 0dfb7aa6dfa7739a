// Provides the network for all of a node's traffic except gossip. Its listeners accept either both
// TLS and plaintext connections, or only TLS.
#pragma once

#include "node/access/tls_files.h"
#include "oklog/env/env.h"

namespace oklog::node {

class tls_ports final : public env::network {
 public:
  // This object must outlive its listeners.
  tls_ports(env::environment env, const tls_options& options, metrics_registry& registry);
  // Returns a copy of `e` that uses this object as its network.
  env::environment environment(const env::environment& e) {
    return {e.clock, e.fs, *this, e.loop, e.random, e.log, e.self, e.losses};
  }

  result<std::unique_ptr<env::listener>> listen(const env::endpoint& at) override;
  // listen() split into two steps, for ports that must read data before the TLS handshake.
  result<std::unique_ptr<env::listener>> listen_plain(const env::endpoint& at) {
    return env_.net.listen(at);
  }
  std::unique_ptr<env::listener> add_tls(std::unique_ptr<env::listener> plain,
                                         env::http2_choice http2 = env::http2_choice::never) {
    env::tls_policy terms = terms_;
    terms.http2 = http2;
    return env::tls_listener(env_, std::move(plain), std::move(terms));
  }

  env::awaitable<result<std::unique_ptr<env::stream>>> connect(const env::endpoint& to) override {
    return env_.net.connect(to);
  }
  result<std::unique_ptr<env::datagram>> bind_datagram(const env::endpoint& at) override {
    return env_.net.bind_datagram(at);
  }
  std::vector<std::string> local_addresses() override { return env_.net.local_addresses(); }
  std::string address_towards(const env::endpoint& to) override {
    return env_.net.address_towards(to);
  }
  env::awaitable<result<std::vector<std::string>>> resolve(std::string host) override {
    return env_.net.resolve(std::move(host));
  }
  env::awaitable<result<std::vector<env::srv_target>>> resolve_srv(std::string name) override {
    return env_.net.resolve_srv(std::move(name));
  }
  env::awaitable<result<std::vector<std::string>>> resolve_ptr(std::string ip) override {
    return env_.net.resolve_ptr(std::move(ip));
  }

  // Applies to the listeners that are created afterwards.
  void on_failure(env::tls_failure_observer observer) { terms_.on_failure = std::move(observer); }

  tls_files& files() { return files_; }
  // TLS clients are rejected if the node has no certificate.
  bool has_certificate() const { return files_.keys() != nullptr && files_.keys()->own(); }

 private:
  env::environment env_;
  tls_files files_;
  env::tls_policy terms_;
};

}  // namespace oklog::node
