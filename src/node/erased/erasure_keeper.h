// This node's copy of the cluster's erasures, and the places where it keeps lines. Loop thread
// only.
#pragma once

#include <string>
#include <vector>

#include "node/cluster/membership.h"
#include "node/erased/erasure_place.h"
#include "node/erased/erasure_source.h"
#include "oklog/base/metrics.h"
#include "oklog/env/env.h"

namespace oklog::node {

class erasure_keeper final : public erasure_source {
 public:
  erasure_keeper(env::environment env, membership&, metrics_registry&) : changed_(env.loop) {}

  env::awaitable<result<>> open(std::string) { co_return result<>{}; }
  // `place` must live as long as the node answers requests.
  void add_place(const erasure_place& place) { places_.push_back(&place); }

  erasures_ptr in_force() const override { return in_force_; }
  env::event& changed() override { return changed_; }
  bool caught_up() const override { return true; }
  env::awaitable<result<>> add(late_records) override { co_return result<>{}; }
  env::awaitable<result<>> learn_from(ulid, std::string) override { co_return result<>{}; }

 private:
  erasures_ptr in_force_ = std::make_shared<erasures_in_force>();
  env::event changed_;
  std::vector<const erasure_place*> places_;
};

}  // namespace oklog::node
