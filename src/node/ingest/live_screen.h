// Determines which live streams may match a new batch, in one pass for all streams. The literals
// that each query requires are tested against a single n-gram filter of the batch. The filter is
// built only if there are enough streams to make it cheaper than searching separately. The streams'
// conditions also share one parse of the fields (see batch_prefilter.h). This runs in the thread
// pool.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "oklog/query/batch_prefilter.h"
#include "oklog/query/needed.h"
#include "oklog/query/query.h"
#include "oklog/record/batch.h"

namespace oklog::node {

// Building a filter costs about as much as this many literal searches.
inline constexpr std::size_t screened_from = 4;

// Describes the content that a batch must have in order to match one query.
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
    std::uint64_t number;                   // Identifies the watcher.
    std::shared_ptr<const live_need> need;  // If null, the watcher receives every batch.
  };
  std::vector<member> all;  // Sorted by number.
  std::size_t choosy = 0;   // The number of watchers that require a literal.
  std::size_t asking = 0;   // The number of watchers with conditions on records.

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

// Returns the watchers that may have matches in the batch, sorted by number.
std::vector<concerned_watcher> concerned(const live_audience& who, const batch& records);

}  // namespace oklog::node
