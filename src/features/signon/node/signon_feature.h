// Adds single sign-on to a node. It identifies users for the authorizer, and reports any problems
// in the node's status.
#pragma once

#include <memory>
#include <optional>

#include "features/signon/issuer_keys.h"
#include "node/access/sign_on.h"
#include "node/feature.h"

namespace oklog::signon {
class web_sign_in;
}

namespace oklog::node {

class signon_feature final : public feature, private sign_on {
 public:
  explicit signon_feature(const node_core& core);
  ~signon_feature() override;

  env::awaitable<result<>> open() override;
  void start(env::task_group& tasks) override;
  void add_routes(http::router& routes) override;
  void add_status(api::node_status& s) const override;

 private:
  env::awaitable<void> find_key(std::string_view token) override;
  verdict identify(std::string_view token) const override;
  std::optional<verdict> resume(const http::request& r) const override;
  env::awaitable<result<>> send_settings(http::responder& out) const;
  bool has_issuer() const { return !core_.settings.oidc.issuer.empty(); }

  const node_core& core_;
  signon::issuer_keys keys_;
  std::unique_ptr<signon::web_sign_in> web_;  // Null unless the web UI signs users in.
};

}  // namespace oklog::node
