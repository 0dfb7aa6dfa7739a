// "What changed?" in a node that has a store: GET /store/changes. Loop thread only.
#pragma once

#include "node/feature.h"

namespace oklog::node {

class changes_feature final : public feature {
 public:
  explicit changes_feature(const node_core& core) : core_(core) {}  // it outlives this

  void add_routes(http::router& routes) override;

 private:
  const node_core& core_;
};

}  // namespace oklog::node
