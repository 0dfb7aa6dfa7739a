// What this node has: the unconsumed records of its ingester and the segments of its store. Pins
// them, and searches what was pinned. Loop thread only; filters, scans and formatting run on the
// pool.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "node/cluster/membership.h"
#include "node/ingest/ingester.h"
#include "node/query/holdings_poller.h"
#include "node/query/match_source.h"
#include "node/query/own_part.h"
#include "node/store/storer.h"
#include "oklog/api/store_api.h"
#include "oklog/store/scan.h"

namespace oklog::node {

// A snapshot: it stays readable when its records are consumed, compacted or expired.
struct pinned_data {
  std::vector<block_ref> unconsumed;
  store_snapshot stored;
  coverage covered;

  // With only these partitions of the store; with all if the list is empty.
  pinned_data only(const std::vector<partition>& which) const;
  // No unconsumed record is older; ulid::ms_max if there is none.
  std::uint64_t unconsumed_from_ms() const;
};

class local_data final : public own_parts {
 public:
  // `in` or `st` is null if the node does not have that role.
  local_data(env::environment env, ingester* in, storer* st, const membership& members,
             metrics_registry& registry);

  // No other node can hold anything, so none has to be asked.
  bool alone() const;
  // Whether read() would stay within its memory (rule K23).
  bool can_read_directly(const query& q) const;
  // The matches of this node. With breadth::cluster their coverage speaks for the whole cluster,
  // which REQUIRES alone().
  std::unique_ptr<match_source> read(query q, match_form form, std::size_t memory, api::breadth b);

  pinned_data pin_ingester(ulid from, ulid to) const;
  pinned_data pin_store(ulid from, ulid to) const;
  // Both, with the time around the query's that its context needs.
  pinned_data pin_all(const query& q, api::breadth b) const;
  // What an answer of the cluster would cover from that time on, as far as is known without asking.
  coverage expected_coverage_from(std::optional<ulid> from) const;

  // How much would be read, according to the indexes.
  env::awaitable<query_stats> estimate(const query& q, const pinned_data& p);
  // Sends all matches, or their hashes. Error: that of the sink, or cancelled.
  env::awaitable<result<answer_summary>> send_matches(const api::part_ask& what, api::half h,
                                                      const pinned_data& p, std::size_t memory,
                                                      batch_sink& to);
  env::awaitable<api::near_answer> find_near(const query& q, const pinned_data& p,
                                             const std::vector<neighbour_ask>& asks);
  env::awaitable<said_costs> find_costs(const api::part_ask& what, const pinned_data& p,
                                        std::string name);

  std::shared_ptr<own_part> pin(api::half h, ulid from, ulid to, std::size_t memory) override;
  const cluster::roster& roster() const override;
  std::optional<hash128> roster_hash() const override;
  duration round_max() const override;
  env::awaitable<source_coverage> sources(query q) override;

  // REQUIRES: the node has a store.
  storer& store() { return *st_; }
  // Its run() has to be started with the node's other loops.
  holdings_poller& holdings() { return holdings_; }

 private:
  class search;
  class reader;

  void add_ingester(ulid from, ulid to, pinned_data& p) const;
  void add_store(ulid from, ulid to, pinned_data& p) const;
  env::awaitable<result<std::optional<query_stats>>> send_sums(const api::part_ask& what,
                                                               const pinned_data& p,
                                                               std::size_t memory, batch_sink& to);
  void add_doubt(coverage& covered) const;
  std::size_t blocks_at_once() const;
  scan_options scan_options_for(std::size_t memory);
  void note_damaged_filters(const std::vector<error>& errors);
  void note_unread(const std::string& why);
  void note_unread(std::vector<std::string> reasons, coverage& covered);

  env::environment env_;
  ingester* in_;
  storer* st_;
  const membership& members_;
  holdings_poller holdings_;
  counter damaged_filters_;
  counter unread_blocks_;
  boot_time unread_since_{};  // the start of the second that unread_lines_ counts
  unsigned unread_lines_ = 0;
};

}  // namespace oklog::node
