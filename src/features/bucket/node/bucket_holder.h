// This node's bucket as one more holder of old hours: what it has for a question, and what it lacks
// (rules B6 to B8). All that is known from the last listing, without a request. Loop thread only.
#pragma once

#include <vector>

#include "features/bucket/node/bucket_context.h"
#include "node/coverage/bucket_reach.h"
#include "node/query/old_hours.h"

namespace oklog::node {

// How long a question about old hours waits for a node's first listing.
inline constexpr duration first_listing_wait = std::chrono::seconds(3);

struct bucket_question {
  const query* asked;  // null: all topics
  std::uint64_t from;  // windows, both included
  std::uint64_t to;
  const cluster::roster& roster;
  std::vector<const store_catalogue*> disks = {};  // of the stores that were pinned
};

struct bucket_findings {
  // False if the bucket has no part in the answer: then the disks' floors count.
  bool consulted = false;
  coverage span;  // only `since` and `on_disks_since`
  coverage gaps;
  std::uint64_t gaps_before = 0;  // in later windows an answer is complete without the bucket
  // Also those that disks have, since a store may fail. Ascending by name.
  std::vector<bucket::object_ptr> objects;
  bucket::contents_ptr contents;  // null before the first listing
};

class bucket_holder final : public old_hours {
 public:
  // `context` outlives it.
  explicit bucket_holder(const bucket_context& context) : context_(context) {}

  bucket_findings find(const bucket_question& what) const;
  // Returns at once unless that window needs a listing, and the first one is still to come.
  env::awaitable<void> await_first_listing(const query& q, std::uint64_t window,
                                           const cluster::roster& who) const;
  // Whether the manifests say that it is past its time.
  bool has_expired(const bucket::stored_object& object) const;
  // Whether it was deleted because all its records are erased (rule E15).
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
  std::uint64_t present_window() const;
  std::string why_unlisted() const;

  const bucket_context& context_;
  mutable bool waited_in_vain_ = false;  // for the first listing
};

// Whether both have the same records and labels. It also works for an object that no manifest
// names.
bool is_copy_of(const bucket::stored_object& object, const catalogue_partition& p);
// An object holds many topics, so a guest is not told its name, its size or its number of records.
coverage shown_gaps(const query* asked, coverage gaps);

}  // namespace oklog::node
