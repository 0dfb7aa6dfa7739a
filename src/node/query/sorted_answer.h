// Runs a query that sorts by a field. It ranks all matches like a count, and then fetches the
// lines of the result by their IDs. Loop thread only.
#pragma once

#include "node/query/answer_writer.h"
#include "node/query/match_sources.h"
#include "node/query/table_budget.h"
#include "oklog/query/sort/sorted_lines.h"

namespace oklog::node {

class sorted_answer {
 public:
  // `memory` is the query's budget for matches. All references must outlive this object.
  sorted_answer(const env::clock& clock, const match_sources& sources, table_budget& tables,
                std::size_t memory, answer_writer& to)
      : clock_(clock), sources_(sources), room_(tables), memory_(memory), to_(to) {}

  // `may_use_natural_order` must be false if any node is too old to support that order.
  env::awaitable<void> send(query q, sort_request request, bool may_use_natural_order);

 private:
  // Returns false if the ranking does not fit in memory.
  env::awaitable<result<bool>> rank(const query& q);
  // Replaces the ranking. If `may_start` is false, this first waits for memory.
  env::awaitable<result<>> rank_within_budget(const query& q, sort_request request, bool may_start);
  env::awaitable<result<>> rank_and_send(const query& q, sort_request request,
                                         bool may_use_natural_order);
  env::awaitable<result<>> send_lines(const query& q);

  const env::clock& clock_;
  const match_sources& sources_;
  query_reservation room_;
  const std::size_t memory_;
  answer_writer& to_;
  time_histogram ranking_;
  coverage covered_;
  query_stats stats_;
  bool has_body_ = false;  // A response to HEAD has no body.
};

}  // namespace oklog::node
