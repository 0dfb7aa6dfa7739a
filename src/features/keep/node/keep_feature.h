// Adds retention by topic to a node. The node's store applies the rules, and its ingester sends the
// retention periods to agents. Use only on the event loop.
#pragma once

#include <memory>

#include "features/bucket/node/bucket_feature.h"
#include "features/keep/node/growth_watch.h"
#include "features/keep/node/retention_handlers.h"
#include "node/feature.h"

namespace oklog::node {

class keep_feature final : public feature {
 public:
  // All arguments must outlive this object. `jobs` reports the state of alerts and outputs.
  keep_feature(const node_core& core, const bucket_feature& bucket, api::standing_service& jobs);

  env::awaitable<result<>> open() override;
  void start(env::task_group& tasks) override;
  void add_routes(http::router& routes) override;
  void add_status(api::node_status& s) const override;

 private:
  const node_core& core_;
  const bucket_feature& bucket_;
  std::unique_ptr<retention_rule_manager> rules_;  // Null if the node has no store.
  std::unique_ptr<retention_handlers> answers_;    // Null if the node emulates an older version.
  growth_watch growth_;
};

}  // namespace oklog::node
