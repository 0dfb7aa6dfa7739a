// Retention by topic in a node: its store follows the rules, and its senders are told of them. Loop
// thread only.
#pragma once

#include <memory>

#include "features/bucket/node/bucket_feature.h"
#include "features/keep/node/growth_watch.h"
#include "features/keep/node/keep_answers.h"
#include "node/feature.h"

namespace oklog::node {

class keep_feature final : public feature {
 public:
  // All outlive it. `jobs` tells which alerts and transfers still need a topic.
  keep_feature(const node_core& core, const bucket_feature& bucket, api::standing_service& jobs);

  env::awaitable<result<>> open() override;
  void start(env::task_group& tasks) override;
  void add_routes(http::router& routes) override;
  void add_status(api::node_status& s) const override;

 private:
  const node_core& core_;
  const bucket_feature& bucket_;
  std::unique_ptr<rule_keeper> rules_;     // null without a store
  std::unique_ptr<keep_answers> answers_;  // null if the node acts as an older version
  growth_watch growth_;
};

}  // namespace oklog::node
