// Reads the data that the old cluster left in the bucket: its erasures, which a restored cluster
// applies during the hold, and the time range of its archive. Use only on the event loop.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "features/bucket/erasing/stored_erasures.h"
#include "features/bucket/node/bucket_context.h"
#include "features/hold/hold_record.h"
#include "node/feature.h"

namespace oklog::node {

class old_cluster_reader {
 public:
  // `bucket` is null if this node has no bucket. Both arguments must outlive this object.
  old_cluster_reader(const node_core& core, const bucket_context* bucket)
      : core_(core), bucket_(bucket) {}

  // Reads the bucket periodically until the task is stopped.
  env::awaitable<void> run();
  // Applies the old cluster's erasures on this node, and returns how many the bucket has. Fails if
  // any of them may have been missed, but still applies the readable ones.
  env::awaitable<result<std::uint64_t>> apply_erasures();
  // Returns the error of the last attempt to apply the erasures, or "" if it succeeded.
  const std::string& erasures_error() const { return erasures_error_; }
  // Returns a note if the query overlaps the old cluster's archive, unless that has been adopted.
  coverage_gaps notes_for(const query& q) const;

 private:
  env::awaitable<duration> round();
  env::awaitable<result<std::uint64_t>> read_all_erasures();
  env::awaitable<result<std::set<ulid>>> related_clusters(restore_hold::record record);
  env::awaitable<result<>> read_erasures(ulid cluster, std::set<ulid>& found);
  bool has_unadopted_archive() const;

  const node_core& core_;
  const bucket_context* bucket_;
  std::set<bucket::erasure_name> applied_;
  std::string erasures_error_;
  std::optional<bucket::content_totals> archive_;  // Empty until a listing succeeds.
  boot_time next_listing_ = {};
};

}  // namespace oklog::node
