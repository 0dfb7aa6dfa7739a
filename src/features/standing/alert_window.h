// Tracks the matches for one "by" value, to detect when their number within a window of length
// `over` reaches the threshold `decisive`. The result is exact for any arrival order. To bound
// memory, it keeps only that many matches at each end of each such interval. It does no I/O.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "oklog/base/ulid.h"

namespace oklog::standing {

// The range [begin, end) in Unix milliseconds. Sets of ranges merge by union, in any order.
struct time_range_ms {
  std::int64_t begin = 0;
  std::int64_t end = 0;
  friend bool operator==(const time_range_ms&, const time_range_ms&) = default;
};

class time_range_set {
 public:
  // Ignores an empty range, and joins ranges that touch or overlap.
  void add(time_range_ms s) {
    if (s.begin >= s.end) return;
    const auto first = std::find_if(spans_.begin(), spans_.end(),
                                    [&](const time_range_ms& one) { return one.end >= s.begin; });
    auto last = first;
    for (; last != spans_.end() && last->begin <= s.end; ++last) {
      s.begin = std::min(s.begin, last->begin);
      s.end = std::max(s.end, last->end);
    }
    spans_.insert(spans_.erase(first, last), s);
  }
  void add(const time_range_set& other) {
    for (const time_range_ms& s : other.spans_) add(s);
  }
  void forget_before(std::int64_t end) {
    std::erase_if(spans_, [end](const time_range_ms& s) { return s.end < end; });
  }
  void forget_after(std::int64_t begin) {
    std::erase_if(spans_, [begin](const time_range_ms& s) { return s.begin > begin; });
  }

  bool empty() const { return spans_.empty(); }
  // REQUIRES: the set is not empty.
  const time_range_ms& last() const { return spans_.back(); }
  const std::vector<time_range_ms>& all() const { return spans_; }  // ascending, disjoint
  friend bool operator==(const time_range_set&, const time_range_set&) = default;

 private:
  std::vector<time_range_ms> spans_;
};

struct window_options {
  std::int64_t over_ms = 0;
  std::uint64_t decisive = 1;
};

class alert_window {
 public:
  // Adds a match, or returns false if it is a duplicate. Extends `crowded` with all times T at
  // which the window (T - over, T] has at least `decisive` matches, including this one.
  bool add(const ulid& id, const window_options& t, time_range_set* crowded);
  // Adds to `sparse` the times in [from, to) at which the window has fewer than `decisive` matches.
  // REQUIRES: all matches since `from` - over were added.
  void find_sparse(std::int64_t from, std::int64_t to, const window_options& t,
                   time_range_set& sparse) const;

  // Returns the number of matches in (at - over, at], which is an estimate if thin() dropped any.
  std::uint64_t count(std::int64_t at, const window_options& t) const;
  // Returns true if thin() has dropped matches around `id`, so add() cannot detect a duplicate.
  // Such a match affects only count().
  bool is_thinned_at(const ulid& id, const window_options& t) const;
  void forget_before(std::int64_t ms);
  bool empty() const { return ids_.empty(); }
  std::size_t size() const { return ids_.size(); }
  const std::vector<ulid>& ids() const { return ids_; }  // ascending
  std::int64_t newest() const;                           // REQUIRES: the window is not empty.

 private:
  void thin(const window_options& t);

  // Summarizes the matches that thin() dropped from the middle of one interval.
  struct gap {
    std::int64_t interval_number = 0;
    ulid first;
    ulid last;
    std::uint64_t left_out = 0;
  };
  void leave_out(std::int64_t interval_number, const ulid& first, const ulid& last,
                 std::size_t count);

  std::vector<ulid> ids_;    // ascending
  std::vector<gap> gaps_;    // In ascending order, with at most one for each interval.
  std::size_t thinned_ = 0;  // The number of IDs after the last call to thin().
};

}  // namespace oklog::standing
