// Sets up erasure support in a node. Every node cleans its own files and reports its progress, but
// only stores create erasures and issue receipts. Loop thread only.
#pragma once

#include <memory>
#include <vector>

#include "features/erase/node/closed_range_counter.h"
#include "features/erase/node/erasure_confirmer.h"
#include "features/erase/node/erasure_maker.h"
#include "features/erase/node/erasure_receipts.h"
#include "features/erase/node/erasure_watch.h"
#include "features/erase/node/segment_eraser.h"
#include "features/erase/node/stopped_search.h"
#include "features/erase/node/swept_location.h"
#include "node/feature.h"

namespace oklog::node {

class bucket_feature;
class cases_feature;
class standing_feature;

class erase_feature final : public feature {
 public:
  // These features keep copies of lines, and must outlive this object. `cases` may be null.
  erase_feature(const node_core& core, const bucket_feature& bucket, standing_feature& standing,
                cases_feature* cases);

  void start(env::task_group& tasks) override;
  void add_routes(http::router& routes) override;
  void add_status(api::node_status& s) const override;

 private:
  void make_receipts(const bucket_feature& bucket, cases_feature* cases);
  void make_sweepers(standing_feature& standing);
  env::awaitable<void> look();

  const node_core& core_;
  // The next five members are null without a store.
  std::unique_ptr<erasure_confirmer> confirmer_;
  std::unique_ptr<erasure_receipts> receipts_;
  std::unique_ptr<erasure_maker> maker_;
  std::unique_ptr<erasure_watch> watch_;
  std::unique_ptr<segment_eraser> eraser_;
  std::vector<std::unique_ptr<swept_location>> sweepers_;
  closed_range_counter discards_;
  stopped_search stopped_;
};

}  // namespace oklog::node
