// Lets queries treat the bucket as an additional source of old partitions, and reports which data
// is available or missing (rules B6 to B8). Uses only the last listing. Loop thread only.
#pragma once

#include <vector>

#include "features/bucket/node/bucket_context.h"
#include "features/bucket/node/former_ids.h"
#include "node/coverage/bucket_reach.h"
#include "node/query/old_hours.h"

namespace oklog::node {

// How long a query for old data waits for the node's first listing of the bucket.
inline constexpr duration first_listing_wait = std::chrono::seconds(3);

struct bucket_search_request {
  const query* asked;  // Null selects all topics.
  std::uint64_t from;  // The first and last hour, inclusive.
  std::uint64_t to;
  const cluster::roster& roster;
  std::vector<const store_catalogue*> disks = {};  // The catalogues of the pinned stores.
};

struct bucket_findings {
  // False if the query does not read the bucket, so its results begin at the disks' cutoffs.
  bool consulted = false;
  coverage span;  // Only `since` and `on_disks_since` are set.
  coverage gaps;
  std::uint64_t gaps_before = 0;  // From this hour on, results are complete without the bucket.
  // Sorted by name. Includes objects that are also on disk, because a store may fail.
  std::vector<bucket::object_ptr> objects;
  bucket::contents_ptr contents;  // Null before the first listing.
};

class bucket_holder final : public old_hours {
 public:
  // The arguments must outlive this object.
  bucket_holder(const bucket_context& context, const former_ids& former)
      : context_(context), former_(former) {}

  bucket_findings find(const bucket_search_request& what) const;
  // Waits until the node has first listed the bucket, if a query from hour `window` must read it.
  env::awaitable<void> await_first_listing(const query& q, std::uint64_t window,
                                           const cluster::roster& who) const;
  // Returns true if the manifests record the object as expired.
  bool has_expired(const bucket::stored_object& object) const;
  // Returns true if the object was deleted because all of its records were erased (rule E15).
  bool was_erased_whole(const bucket::stored_object& object) const;

  // --- old_hours
  std::unique_ptr<old_hours_visit> visit(const query& q, bool may_end_early) const override;
  bool is_needed_for(const query& q) const override;
  coverage note_for_disks(const query& q) const override;
  void predict(accounting& who) const override;
  std::vector<copy_digest> beyond(const std::vector<const store_catalogue*>& disks,
                                  accounting& who) const override;

  const bucket_context& context() const { return context_; }

 private:
  bucket_reach reach_of(const query* asked, const cluster::roster& who) const;
  bucket::contents_ptr own_listing() const;
  std::uint64_t present_window() const;
  std::string why_unlisted() const;

  const bucket_context& context_;
  const former_ids& former_;
  mutable bool waited_in_vain_ = false;  // True if waiting for the first listing timed out.
};

// Returns true if the object, even one in no manifest, has the same records and labels as `p`.
bool is_copy_of(const bucket::stored_object& object, const catalogue_partition& p);
// Hides the names, sizes and record counts of objects from clients that may read only some topics,
// because an object can contain many topics.
coverage shown_gaps(const query* asked, coverage gaps);

}  // namespace oklog::node
