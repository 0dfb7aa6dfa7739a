// A network that connects through an HTTP proxy with CONNECT. The proxy resolves host names,
// because this machine may be unable to. TLS runs inside the tunnel. Use it on the event loop only.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "oklog/env/env.h"

namespace oklog::http {

struct proxy_options {
  env::endpoint at;        // The address may be a host name.
  std::string login;       // Either "USER:PASSWORD" or empty.
  std::string login_hint;  // Advice that is appended to the error for status 407.
  // If false, no CONNECT tunnel is made, so requests must set client_request::to_proxy.
  bool tunnels = true;
};

// Parses [http://][USER:PASSWORD@]HOST:PORT. The error never quotes the text.
result<proxy_options> parse_proxy(std::string_view text);

class proxy_network final : public env::network {
 public:
  proxy_network(env::environment direct, proxy_options proxy)
      : direct_(direct), proxy_(std::move(proxy)) {
    direct_.self = nullptr;
  }

  void configure(proxy_options proxy) { proxy_ = std::move(proxy); }

  // Returns the host name unresolved, so that connect() can pass it to the proxy.
  env::awaitable<result<std::vector<std::string>>> resolve(std::string host) override;
  // Fails with errc::invalid if the proxy refuses, or with errc::unavailable or errc::cancelled.
  env::awaitable<result<std::unique_ptr<env::stream>>> connect(const env::endpoint& to) override;

  result<std::unique_ptr<env::listener>> listen(const env::endpoint& at) override {
    return direct_.net.listen(at);
  }
  result<std::unique_ptr<env::datagram>> bind_datagram(const env::endpoint& at) override {
    return direct_.net.bind_datagram(at);
  }
  std::vector<std::string> local_addresses() override { return direct_.net.local_addresses(); }
  std::string address_towards(const env::endpoint& to) override {
    return direct_.net.address_towards(to);
  }
  env::awaitable<result<std::vector<env::srv_target>>> resolve_srv(std::string name) override {
    return direct_.net.resolve_srv(std::move(name));
  }
  env::awaitable<result<std::vector<std::string>>> resolve_ptr(std::string ip) override {
    return direct_.net.resolve_ptr(std::move(ip));
  }

 private:
  env::awaitable<result<std::unique_ptr<env::stream>>> open_tunnel(std::string to);
  env::awaitable<result<std::unique_ptr<env::stream>>> ask_for_tunnel(const std::string& to);

  env::environment direct_;
  proxy_options proxy_;
};

}  // namespace oklog::http
