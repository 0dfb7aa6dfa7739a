// The interface through which queries read partitions that are only in the bucket. The bucket acts
// as one more source, which is queried after the stores (rules B6 to B8). Loop thread only.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "node/coverage/verdict.h"
#include "node/query/own_part.h"

namespace oklog::node {

// Holds the state of one query's access to the bucket, across all of its rounds.
class old_hours_visit {
 public:
  virtual ~old_hours_visit() = default;

  // Call this after pinning the stores (rule B6). The first call is for the query's matches, and
  // later calls are for context lines. Returns null if the bucket has no data to add in this range.
  virtual env::awaitable<std::shared_ptr<own_part>> pin(ulid from, ulid to,
                                                        const cluster::roster& roster,
                                                        std::vector<const store_catalogue*> disks,
                                                        std::size_t memory) = 0;
  // Returns the newest ID that may be missing, unless the query has already reached it.
  virtual std::optional<ulid> gate() const = 0;
  // Reports that the query has returned all matches newer than `id` and needs more.
  virtual void arrive_at(const ulid& id) = 0;
  virtual bool may_end_early() const = 0;
  virtual void note_missing(coverage_gap gap) = 0;

  virtual void add_to(accounting& who) const = 0;
  virtual void add_to(query_stats& stats) const = 0;
};

// Identifies a replica's contents, including labels, which can arrive later and change results.
struct copy_digest {
  partition where;
  set_digest records;
  set_digest labels;
};

// None of these methods makes a network request.
class old_hours {
 public:
  virtual ~old_hours() = default;

  // `q` must outlive the visit. `may_end_early` means that a newest-first query may reach its limit
  // before it needs the bucket. Until it does need it, the bucket's gaps and delays are ignored.
  virtual std::unique_ptr<old_hours_visit> visit(const query& q, bool may_end_early) const = 0;
  // Returns true if a standalone node's own disk is not enough for the query.
  virtual bool is_needed_for(const query& q) const = 0;
  // Returns the coverage notes about the bucket for a query that reads only this node's disk.
  virtual coverage note_for_disks(const query& q) const = 0;
  virtual void predict(accounting& who) const = 0;  // Adds the coverage that a query would get now.
  // Returns the replicas in the range of `who` that `disks` lack. Tells `who` if more may exist.
  virtual std::vector<copy_digest> beyond(const std::vector<const store_catalogue*>& disks,
                                          accounting& who) const = 0;
};

}  // namespace oklog::node
