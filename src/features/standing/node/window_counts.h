// Queries the cluster on behalf of an alert rule. Use this code only on the event loop thread.
#pragma once

#include <map>
#include <set>
#include <string>

#include "features/standing/node/alert_input.h"
#include "oklog/query/coverage.h"

namespace oklog::node {

// Waits for a query slot suited to a time range of length `span`, then returns the response body.
env::awaitable<result<std::string>> ask_in_turn(const feed_setup& with, std::string url,
                                                duration span);

struct window_counts {
  std::map<std::string, std::uint64_t> lines;  // Keyed by the "by" value, or by "" without one.
  bool all_values = true;                      // False if `lines` has only the commonest values.
  coverage covered;
};

// Counts the rule's matches across the cluster in [from, to], given in Unix milliseconds. Errors:
// unavailable, timeout, busy, invalid, corruption, cancelled.
env::awaitable<result<window_counts>> count_window(const feed_setup& with,
                                                   const standing::alert_rule& rule,
                                                   std::int64_t from, std::int64_t to);
// Works like count_window(), but ignores the rule's "by" field.
env::awaitable<result<window_counts>> count_total(const feed_setup& with,
                                                  const standing::alert_rule& rule,
                                                  std::int64_t from, std::int64_t to);
// Counts the matches for each of `values`, including values that have no lines. If there are very
// many values, some are left out of the result.
env::awaitable<result<window_counts>> count_values(const feed_setup& with,
                                                   const standing::alert_rule& rule,
                                                   std::set<std::string> values, std::int64_t from,
                                                   std::int64_t to);

}  // namespace oklog::node
