// Searches pinned data, and counts and logs read errors. Use it only on the loop thread, although
// filtering, scanning and formatting run on the pool.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "node/query/pinned_data.h"
#include "node/query/range_search.h"
#include "oklog/base/metrics.h"

namespace oklog::node {

class storer;

class data_searcher {
 public:
  // `st` is null if the node has no store.
  data_searcher(env::environment env, storer* st, metrics_registry& registry);

  // Estimates from the indexes how much data the query would read.
  env::awaitable<query_stats> estimate(const query& q, const pinned_data& p);
  // Returns ID ranges that cover all matches among the unconsumed records (rule L11).
  env::awaitable<id_stretches> queued(const query& q, const pinned_data& p);
  // Sends all matches or their hashes. Fails with the sink's error or `cancelled`.
  env::awaitable<result<answer_summary>> send_matches(const api::part_ask& what, api::half h,
                                                      const pinned_data& p, std::size_t memory,
                                                      batch_sink& to);
  env::awaitable<api::near_answer> find_near(const query& q, const pinned_data& p,
                                             const std::vector<neighbour_ask>& asks);
  env::awaitable<said_costs> find_costs(const api::part_ask& what, const pinned_data& p,
                                        std::string name);

  // `q`, `p` and `sink` must outlive the result. `sink` may be null.
  std::unique_ptr<block_supplier> supply(const query& q, const pinned_data& p,
                                         std::size_t blocks_at_once, batch_sink* sink);
  std::size_t blocks_at_once() const;  // The most blocks that a search may list at once (rule K23).
  std::size_t context_blocks() const;  // The most blocks to examine for one context line.
  void prepare_for(const time_histogram& counts);  // Call this before counting into `counts`.
  scan_options scan_options_for(std::size_t memory);
  void note_unread(std::vector<std::string> reasons, coverage& covered);

 private:
  void note_unread(const std::string& why);

  env::environment env_;
  storer* st_;
  counter damaged_filters_;
  counter unread_blocks_;
  boot_time unread_since_{};  // The start of the second for which unread_lines_ counts.
  unsigned unread_lines_ = 0;
};

}  // namespace oklog::node
