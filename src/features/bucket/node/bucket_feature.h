// A store's bucket: its client, cache and index, and the loops that look after it. Nothing here
// makes a start wait for the bucket (rule C15). Loop thread only.
#pragma once

#include <memory>

#include "features/bucket/manifests/index.h"
#include "node/feature.h"

namespace oklog::node {

class bucket_feature final : public feature {
 public:
  // With -bucket, the store deletes only what the bucket has from here on (rule B3), and queries
  // read the bucket. Without it, there are only routes that say so.
  explicit bucket_feature(const node_core& core);
  ~bucket_feature() override;

  void describe(cluster::member_data& self) const override;
  void start(env::task_group& tasks) override;
  void add_routes(http::router& routes) override;
  void add_status(api::node_status& s) const override;

  // What the bucket holds. Null if there is none, or it has not been listed yet.
  bucket::contents_ptr contents() const;

 private:
  class impl;
  const node_core& core_;
  std::unique_ptr<impl> impl_;  // null without a bucket
};

}  // namespace oklog::node
