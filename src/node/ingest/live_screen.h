// Finds the watchers that a new batch may match, once for all of them. The literals that each query
// needs are tested against one n-gram filter of the batch. The filter is built only if there are
// enough watchers to make it cheaper than their searches. Likewise their conditions share one
// reading of the fields (batch_sieve.h). Pure; runs on the pool.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "oklog/query/batch_sieve.h"
#include "oklog/query/needed.h"
#include "oklog/query/query.h"
#include "oklog/record/batch.h"

namespace oklog::node {

// Building a filter costs about as much as this many searches for a literal.
inline constexpr std::size_t screened_from = 4;

// What a batch must contain to match one query.
class live_need {
 public:
  explicit live_need(const query& q) : q_(q), literals_(needed::of(*q.match)) {}
  bool everything() const { return literals_.everything(); }
  const needed& literals() const { return literals_; }
  const where_clause& where() const { return q_.where; }
  bool wants_any(const std::vector<std::string>& topics) const;

 private:
  query q_;
  needed literals_;
};

struct live_audience {
  struct member {
    std::uint64_t number;                   // of the watcher
    std::shared_ptr<const live_need> need;  // null: it is given everything
  };
  std::vector<member> all;  // ascending
  std::size_t choosy = 0;   // members that need some literal
  std::size_t asking = 0;   // members with conditions on records

  void add(std::uint64_t number, std::shared_ptr<const live_need> need) {
    if (need && !need->everything()) ++choosy;
    if (need && need->where().asks_records()) ++asking;
    all.push_back({number, std::move(need)});
  }
};

struct concerned_watcher {
  std::uint64_t number;
  batch_candidates among = {};
};

// The watchers that may find something in the batch, ascending.
std::vector<concerned_watcher> concerned(const live_audience& who, const batch& records);

}  // namespace oklog::node
