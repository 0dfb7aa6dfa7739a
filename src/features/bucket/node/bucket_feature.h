// Owns a store's bucket client, cache and index, and the background tasks that maintain the bucket.
// Startup never waits for the bucket (rule C15). Loop thread only.
#pragma once

#include <memory>

#include "features/bucket/manifests/index.h"
#include "node/feature.h"

namespace oklog::node {

struct bucket_context;

class bucket_feature final : public feature {
 public:
  // With -bucket, queries read the bucket, and the store deletes only data that is already in the
  // bucket (rule B3). Without -bucket, the routes only report that there is no bucket.
  explicit bucket_feature(const node_core& core);
  ~bucket_feature() override;

  env::awaitable<result<>> open() override;
  void describe(cluster::member_data& self) const override;
  void start(env::task_group& tasks) override;
  void add_routes(http::router& routes) override;
  void add_status(api::node_status& s) const override;

  // Returns the bucket's contents, or null if there is no bucket or it has not been listed yet.
  bucket::contents_ptr contents() const;
  // Returns null if there is no bucket.
  const bucket_context* context() const;

 private:
  class impl;
  const node_core& core_;
  std::unique_ptr<impl> impl_;  // Null if there is no bucket.
};

}  // namespace oklog::node
