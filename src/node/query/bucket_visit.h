// One query's use of the bucket, over all its rounds: they share a limit, and one account of what
// was read and what was missing. Loop thread only.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "node/query/bucket_holder.h"
#include "node/query/own_part.h"
#include "oklog/bucket/object_search.h"

namespace oklog::node {

class bucket_visit {
 public:
  // Both outlive it. `may_end_early`: the newest lines come first, and the query may have enough of
  // them before it gets to the bucket. Until it does, the bucket's gaps and delays do not concern
  // it.
  bucket_visit(const bucket_holder& holder, const query& q, bool may_end_early);

  // Call it after pinning the stores (rule B6). The first call is for the query's matches, later
  // ones are for the lines around them. Null if the bucket has no part in that time.
  env::awaitable<std::shared_ptr<own_part>> pin(ulid from, ulid to, const cluster::roster& roster,
                                                std::vector<const store_catalogue*> disks,
                                                std::size_t memory);
  // The newest id that the bucket may lack, while the query has not got there.
  std::optional<ulid> gate() const { return gate_; }
  // The query has given out all that is newer, and needs more.
  void arrive_at(const ulid& id);
  bool may_end_early() const { return may_end_early_; }

  bucket::fetcher& fetcher() { return fetcher_; }
  const bucket_parts& parts() const { return holder_.parts(); }
  // What could not be read.
  void note(const coverage& c) { covered_.add(c); }
  void note_missing(std::string why) { covered_.add_missing(std::move(why)); }
  // An object that was deleted for its age since the query began is no loss: `since` moves instead
  // (rule B8). Lists the days of the objects that the search did not find.
  env::awaitable<void> excuse_expired(bucket::object_search& search);

  void add_to(accounting& who) const;
  void add_to(query_stats& stats) const;

 private:
  const bucket_holder& holder_;
  const query& q_;
  const bool may_end_early_;
  bucket::fetcher fetcher_;
  bool pinned_ = false;
  bool consulted_ = false;
  std::optional<ulid> gate_;
  coverage behind_gate_;
  coverage covered_;
  std::set<std::pair<ulid, std::uint64_t>> days_listed_;  // again, for this query; by cluster
};

}  // namespace oklog::node
