// Tracks one query's use of the bucket. All rounds of the query share a limit on the bytes read,
// and a record of which data was read or missing. Loop thread only.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "features/bucket/node/bucket_holder.h"
#include "features/bucket/search/object_search.h"
#include "node/query/own_part.h"

namespace oklog::node {

class bucket_visit final : public old_hours_visit {
 public:
  // See old_hours::visit().
  bucket_visit(const bucket_holder& holder, const query& q, bool may_end_early);

  // --- old_hours_visit
  env::awaitable<std::shared_ptr<own_part>> pin(ulid from, ulid to, const cluster::roster& roster,
                                                std::vector<const store_catalogue*> disks,
                                                std::size_t memory) override;
  std::optional<ulid> gate() const override { return gate_; }
  void arrive_at(const ulid& id) override;
  bool may_end_early() const override { return may_end_early_; }
  void note_missing(coverage_gap gap) override { covered_.add_missing(std::move(gap)); }
  void add_to(accounting& who) const override;
  void add_to(query_stats& stats) const override;

  bucket::fetcher& fetcher() { return fetcher_; }
  const bucket_context& context() const { return holder_.context(); }
  // Records data that could not be read.
  void note(const coverage& c) { covered_.add(c); }
  // Lists the days of missing objects again to find out why they are gone. An object that expired
  // during the query is not reported as lost. The result's `since` time moves past it (rule B8).
  env::awaitable<void> excuse_expired(bucket::object_search& search);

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
  std::set<std::pair<ulid, std::uint64_t>> days_listed_;  // (cluster, day) pairs listed again.
};

}  // namespace oklog::node
