// What a store lacks, from what all stores in service say that they hold (rules K7, K11, K12).
// Pure.
//
// Only partitions whose home set names this store are repaired, and only pieces that a store has
// listed twice, a pass apart: what is being replicated right now arrives by itself. A piece is
// wanted where
//   - what we hold in its range of ids has fewer records: then we lack some of it; or
//   - the digests differ, of records or of their labels (K28), both sides are settled, and neither
//     has changed since the last pass: then the sets differ, and all that the other one has is
//     taken. Compaction drops what is equal, and unites the labels; or
//   - it meets records that this store was asked for, and does not hold.
//
// Copies that have counted different lists of erased records are not compared (rule E7): nothing is
// wanted of them, and no new alarm is raised. Lists spread within seconds. If they still differ
// after `patience` passes, counts decide again, so that a store that cannot learn them blocks
// nothing.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "oklog/base/ulid.h"
#include "oklog/segment/store_segment.h"
#include "oklog/store/catalogue.h"
#include "oklog/store/placement.h"
#include "oklog/store/share.h"

namespace oklog::node {

// Where this store was asked for records that it does not hold: the hint which repair needs in
// hours that are still written to, where neither digests nor counts say for certain what is
// missing. A hint too many costs a copy that merges away. Loop thread only.

inline constexpr std::size_t known_gaps_max = 10'000;  // what is asked for again is noted again

class known_gaps {
 public:
  using ranges = std::vector<std::pair<ulid, ulid>>;

  void note(const partition& where, const ulid& min, const ulid& max) {
    if (size_ >= known_gaps_max) return;
    gaps_[where].emplace_back(min, max);
    ++size_;
  }
  std::map<partition, ranges> take() {
    size_ = 0;
    return std::exchange(gaps_, {});
  }

 private:
  std::map<partition, ranges> gaps_;
  std::size_t size_ = 0;
};

struct store_view {
  std::string api;
  store_catalogue held;
};

struct repair_copy {
  std::string store;
  std::string api;
  std::vector<catalogue_segment> segments;  // the wanted ones
  bool comparable = true;                   // false: its counts may include listed records
};
struct repair_task {
  partition where;
  std::vector<repair_copy> copies;  // the one with the most records first
  topic_set topics = {};            // of all copies
  bool awaits_bucket = false;
};

struct repair_plan {
  std::vector<repair_task> tasks;         // the newest partition first
  std::size_t partitions = 0;             // that are known, and not to go
  std::set<partition> under_replicated;   // those with fewer copies than wanted
  bool lacks_replicas = false;            // True if record counts prove that one of them has fewer.
  std::map<std::string, unsigned> waits;  // passes in which a copy was left alone
  bool more_to_come = false;              // something is lacking, and was not listed a pass ago
  std::optional<store_share> share;       // none for an empty store that may not hold copies
};

struct repair_view {
  store_catalogue own;
  std::vector<store_view> others;              // that are in service and answered
  std::map<std::string, store_catalogue> old;  // by store id, of the pass before, the own one too
  std::vector<std::string> homes;              // stores that may be in home sets
  std::set<std::string> full;                  // of them: not for what they lack
  unsigned factor = 1;
  // A home with fewer records or labels than we have will take ours, and then hold as many: so long
  // (in passes) its copy is left alone, so that not both copy everything.
  unsigned patience = 60;
  std::map<std::string, unsigned> waits;  // of the plan before
  std::set<partition> under_replicated;   // likewise
  std::map<partition, known_gaps::ranges> gaps;
  // Those of which this store's bucket lacks some copy: no floor hides them (rule B4).
  std::set<partition> awaited;
  site_map sites;
};

repair_plan plan_repair(const repair_view& view);

}  // namespace oklog::node
