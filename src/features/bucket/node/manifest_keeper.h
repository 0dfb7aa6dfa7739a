// Manages the bucket's manifests, expiry, losses and adoptions. Uploads and weekly indexes are
// handled elsewhere. Loop thread only.
#pragma once

#include <string>
#include <vector>

#include "features/bucket/node/bucket_sweeper.h"
#include "features/bucket/node/manifest_writer.h"
#include "features/bucket/node/owned_cluster_ids.h"
#include "oklog/api/status_api.h"

namespace oklog::node {

class manifest_keeper {
 public:
  // The arguments must outlive this object. `bucket_watch` keeps the index fresh.
  manifest_keeper(const bucket_context& context, erasure_ledger& erased, const former_ids& former);

  env::awaitable<void> run();
  void add_status(api::node_status& s) const;

  // These functions forward to `owned_cluster_ids` and `bucket_sweeper`.
  std::vector<ulid> changeable(const bucket::contents& known) const {
    return lives_.changeable(known);
  }
  std::vector<ulid> still_running() const { return lives_.still_running(); }
  const auto& refused_deletions() const { return sweeper_.refused(); }
  // Returns the error of the last round, or "" if there was no error.
  const std::string& failure() const { return failure_; }

  env::awaitable<api::bucket_report> report();
  env::awaitable<result<>> adopt(ulid old, bool is_former);
  env::awaitable<result<api::bucket_losses>> accept_losses();
  result<> check_may_write() const;

 private:
  env::awaitable<void> round();
  env::awaitable<result<>> work(bucket::contents_ptr known);
  env::awaitable<result<>> look_again(api::bucket_report& report);
  api::bucket_losses losses(const bucket::contents& known) const;
  void add_losses(const bucket::contents& known, api::node_status& s) const;
  void look_at_coming_times(const bucket::contents& known);

  const bucket_context& context_;
  const former_ids& former_;
  owned_cluster_ids lives_;
  times_ledger times_;
  merge_prover prover_;
  manifest_writer writer_;
  bucket_sweeper sweeper_;
  std::string failure_;
  std::vector<api::notice> shorter_times_;
};

}  // namespace oklog::node
