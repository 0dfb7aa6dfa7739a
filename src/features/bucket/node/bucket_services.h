// A store's bucket: its client, cache and index, and the loops that look after it. Nothing here
// makes a start wait for the bucket (rule C15). Loop thread only.
#pragma once

#include <memory>

#include "features/bucket/bucket_api.h"
#include "features/bucket/node/bucket_parts.h"
#include "node/cluster/new_formats.h"
#include "oklog/api/status_api.h"
#include "oklog/api/verify_api.h"

namespace oklog::node {

class bucket_services {
 public:
  // All outlive it. From here on the store deletes only what the bucket has (rule B3).
  // REQUIRES: the store is open and not started, and its options name a bucket.
  bucket_services(env::environment env, storer& store, const membership& members,
                  erasure_keeper& erasures, new_formats& formats, const disk_watch& disk,
                  metrics_registry& registry);
  ~bucket_services();

  const bucket_parts& parts() const;
  api::bucket_admin& admin();
  // Adds what the other members must know about this store's bucket.
  void describe(cluster::member_data& self) const;
  api::bucket_verify_service& verifier();
  // REQUIRES: this node is a member.
  void start(env::task_group& tasks);
  // Sets `bucket`, and adds warnings and notes.
  void add_status(api::node_status& s) const;

 private:
  class impl;
  std::unique_ptr<impl> impl_;
};

}  // namespace oklog::node
