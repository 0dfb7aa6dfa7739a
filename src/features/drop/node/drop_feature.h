// Rules that drop lines, in a node: its ingester follows them. Loop thread only.
#pragma once

#include <memory>

#include "features/drop/drop_rule.h"
#include "node/feature.h"

namespace oklog::node {

class rule_follower;

class drop_feature final : public feature {
 public:
  explicit drop_feature(const node_core& core);  // it outlives this
  ~drop_feature() override;

  // All that this node can read, including removed ones; valid until the next co_await. To change
  // one, parse its document instead: these also have the traces that ingesters have reported.
  const drop::rules& rules() const;
  // What this node has dropped, by rule, also before its last start.
  std::map<std::string, drop::taken> counts() const;

  env::awaitable<result<>> open() override;
  void start(env::task_group& tasks) override;
  void add_routes(http::router& routes) override;
  void add_status(api::node_status& s) const override;
  env::awaitable<void> drain() override;

 private:
  const node_core& core_;
  std::unique_ptr<rule_follower> follower_;
};

}  // namespace oklog::node
