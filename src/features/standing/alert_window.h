// The matches of one value, to find when `decisive` of them lie within `over` of each other. Exact
// for any order of arrival, in bounded memory: in each stretch of length `over`, only the first and
// the last `decisive` matches can make a difference. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "oklog/base/ulid.h"

namespace oklog::standing {

// [begin, end) in unix milliseconds. Sets of spans merge by union, in any order.
struct time_span {
  std::int64_t begin = 0;
  std::int64_t end = 0;
  friend bool operator==(const time_span&, const time_span&) = default;
};

class span_set {
 public:
  // Ignores an empty span. Spans that touch or overlap are joined.
  void add(time_span s) {
    if (s.begin >= s.end) return;
    const auto first = std::find_if(spans_.begin(), spans_.end(),
                                    [&](const time_span& one) { return one.end >= s.begin; });
    auto last = first;
    for (; last != spans_.end() && last->begin <= s.end; ++last) {
      s.begin = std::min(s.begin, last->begin);
      s.end = std::max(s.end, last->end);
    }
    spans_.insert(spans_.erase(first, last), s);
  }
  void add(const span_set& other) {
    for (const time_span& s : other.spans_) add(s);
  }
  void forget_before(std::int64_t end) {
    std::erase_if(spans_, [end](const time_span& s) { return s.end < end; });
  }

  bool empty() const { return spans_.empty(); }
  // REQUIRES: not empty.
  const time_span& last() const { return spans_.back(); }
  const std::vector<time_span>& all() const { return spans_; }  // ascending, disjoint
  friend bool operator==(const span_set&, const span_set&) = default;

 private:
  std::vector<time_span> spans_;
};

struct window_terms {
  std::int64_t over_ms = 0;
  std::uint64_t decisive = 1;
};

class alert_window {
 public:
  // False for a duplicate. Adds to `crowded` the moments T at which (T - over, T] has enough
  // matches, including this one.
  bool add(const ulid& id, const window_terms& t, span_set* crowded);
  // Adds the moments in [from, to) at which there are not enough. REQUIRES: all matches since
  // `from` - over were added.
  void find_sparse(std::int64_t from, std::int64_t to, const window_terms& t,
                   span_set& sparse) const;

  // The number of matches in (at - over, at]; an estimate if some were thinned out.
  std::uint64_t count(std::int64_t at, const window_terms& t) const;
  void forget_before(std::int64_t ms);
  bool empty() const { return ids_.empty(); }
  std::size_t size() const { return ids_.size(); }
  const std::vector<ulid>& ids() const { return ids_; }  // ascending
  std::int64_t newest() const;                           // REQUIRES: not empty

 private:
  void thin(const window_terms& t);

  // Matches that thin() dropped between two that it kept.
  struct gap {
    std::int64_t stretch = 0;
    time_span when;
    std::uint64_t left_out = 0;
  };
  void leave_out(std::int64_t stretch, const ulid& first, const ulid& last, std::size_t count);

  std::vector<ulid> ids_;    // ascending
  std::vector<gap> gaps_;    // ascending; one for each stretch at most
  std::size_t thinned_ = 0;  // size after the last thin()
};

}  // namespace oklog::standing
