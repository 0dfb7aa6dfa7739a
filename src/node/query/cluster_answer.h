// Runs a query on the whole cluster. It asks every ingester, pins every store (rule K17), reads one
// replica of each partition (K18), and merges the results. Loop thread only.
//
// If a store fails, stalls or cannot read a block, other stores continue from the point that it had
// reached (K20). The query never fails as a whole. Instead, its coverage names the missing nodes.
// The coverage is decided by the snapshots, and can only get worse afterwards (K43).
//
// Every node reports which erased records it knows (E5). If they differ, this node fetches the
// other nodes' erasures before it returns anything, and starts again if any of them are new.
//
// With a limit, only the first partition is read at once. The requests for the others are deferred
// until the merge reaches one of them or a short time has passed, and then all start together
// (L13).
//
// The bucket counts as one more store. Its sources are deferred until the first step, so that an
// estimate needs no request to the bucket. If the newest lines come first and may be enough, they
// stay deferred until the merge has returned all newer lines.
#pragma once

#include "node/query/context_fetcher.h"
#include "node/query/erasure_barrier.h"
#include "node/query/match_source.h"
#include "node/query/result_source.h"
#include "node/query/snapshot_coverage.h"

namespace oklog::node {

class cluster_answer final : public match_source {
 public:
  // Half of `memory` is for the sources' buffers, and half is for this node's own searches.
  cluster_answer(env::environment env, const membership& members, query q, match_form form,
                 std::size_t memory, own_parts& own);
  ~cluster_answer() override;

  env::awaitable<void> open() override;
  env::awaitable<query_stats> estimate() override;
  bool done() const override;
  env::awaitable<result<std::string>> step(const taker& take, env::lane on) override;
  env::awaitable<void> finish() override;
  std::string take_output() override;
  void take_records(const std::function<bool(const record_view&)>& fn) override {
    merge_->take_records(fn);
  }
  const time_histogram* pending_counts() const override {
    return finished_ ? nullptr : &merge_->counts();
  }
  query_stats stats() const override;
  coverage answered() const override;
  coverage covered() const override;

 private:
  env::awaitable<void> ask_ingesters();
  env::awaitable<void> pin_stores();
  env::awaitable<bool> learn_erasures();
  void decide_coverage(accounting start);
  env::awaitable<void> ask_stores();
  env::awaitable<void> until_started();
  api::part_ask request(const id_stretch& range) const;
  void ask_ingester(source_target to);
  void ask_store(store_request r);

  env::awaitable<void> feed_merge();
  void release_deferred();
  void release_stores();
  bool context_waits() const { return context_ && context_->waits(); }
  bool unlabelled() const;
  query_profile profile() const;
  std::size_t nodes_queried() const;

  env::awaitable<void> watch();
  void handle_failures();
  void replace_failed(std::size_t number);
  void replace_stalled(std::size_t number);
  void replace_unread(std::size_t number, const std::vector<api::unread_part>& parts);
  bool hand_over(std::size_t number, trouble what);
  std::vector<std::size_t> take_over(std::size_t store, trouble what,
                                     std::vector<std::size_t> copies, const ulid& from);
  void drop(std::size_t number);
  ulid reached(std::size_t number) const;

  env::environment env_;
  const membership& members_;
  const match_form form_;
  query q_;
  own_parts& own_;
  erasure_barrier erasures_;
  std::optional<source_coverage> written_;
  response_tally tally_;
  silent_members silent_;
  std::unique_ptr<old_hours_visit> bucket_;  // This is null if the node has no bucket.
  source_set sources_;
  std::set<std::size_t> stalled_;  // These sources should be replaced as far as possible.
  store_round round_;
  request_planner planner_;
  std::optional<snapshot_coverage> coverage_;  // This is set once the snapshots are taken.
  boot_time release_at_{};  // No store is deferred beyond this time.
  duration snapshot_time_{};
  std::uint64_t failovers_ = 0;
  std::optional<answer_merge> merge_;
  bool idle_ = false;  // The last step returned nothing, so the next one waits for the sources.
  bool finished_ = false;
  context_fetcher near_;
  std::optional<context_writer> context_;
  bool context_busy_ = false;  // `context_` has more to write, even without new matches.
  env::task_group tasks_;
};

}  // namespace oklog::node
