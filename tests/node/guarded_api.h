// Runs an authorizer without a node, and builds requests to test it with.
//
//   guarded_api d("ann read * sha256:...\n");
//   CHECK(d.status(needing(scope::read), bearer(ann)) == 0);   // 0 means allowed.
#pragma once

#include <catch2/catch.hpp>
#include <optional>
#include <string>

#include "node/access/authorizer.h"
#include "node/one_node.h"
#include "node/rights.h"

namespace oklog::guard_test {

using namespace node_test;

inline access::request_signing_keys keys_of(std::uint8_t byte) {
  access::bytes32 key{};
  key.fill(byte);
  return access::request_signing_keys({key});
}

class guarded_api {
 public:
  explicit guarded_api(const std::string& file) {
    config.access.file = "access";
    config.access.own_key.fill(1);
    host.disk().plant_file("access", file);
    cluster::member self;
    self.id = {1, 2};
    members.set({self});
    keeper.emplace(host.env(), config, keys, members, registry);
    opened = world.run(keeper->open());
  }

  http::request request(const http::route& to, http::header_list headers) {
    http::request r;
    r.method = to.methods.has(http::method::get) ? http::method::get : http::method::post;
    r.path = to.path;
    r.target = to.path;
    r.host = "node:7650";
    r.headers = std::move(headers);
    r.remote = {"10.0.0.7", 4711};
    return r;
  }
  // Signs the request. The sender's clock is ahead by `ahead`.
  std::string proof(const http::request& r, std::uint8_t key, duration ahead = {}) {
    const access::asked what{http::name(r.method), r.target, members.self().id};
    return access::prove(keys_of(key), what, r.body, {3, 4}, host.env().clock.now() + ahead,
                         ++nonce);
  }
  // Returns the status of the refusal, or 0 if the request is allowed.
  unsigned status(http::request& r, const http::route& to) {
    const auto no = keeper->admit(r, to);
    return no ? no->status : 0;
  }
  unsigned status(const http::route& to, http::header_list headers = {}) {
    http::request r = request(to, std::move(headers));
    return status(r, to);
  }

  sim::world world{1};
  sim::host& host = world.add_host("node");
  node::config config;
  access::bytes32 own = [] {
    access::bytes32 key{};
    key.fill(1);
    return key;
  }();
  node::cluster_keys keys{own};
  node::membership members{world.loop()};
  metrics_registry registry;
  std::optional<node::authorizer> keeper;
  result<> opened;
  std::uint64_t nonce = 0;
};

inline awaitable<result<>> nothing_said(const http::request&, http::responder&) {
  co_return result<>{};
}
inline http::route needing(access::scope s, http::method m = http::method::get) {
  return {m, "/x", s, nothing_said};
}

}  // namespace oklog::guard_test
