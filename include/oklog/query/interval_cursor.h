// Maps mostly ascending timestamps to time buckets, without a binary search for each timestamp.
#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>

#include "oklog/query/series_table.h"

namespace oklog {

class interval_cursor {
 public:
  static constexpr std::uint32_t no_span = ~0U;

  // `axis` must outlive the cursor.
  explicit interval_cursor(const series_axis& axis) : axis_(axis) {}

  // Returns the index of the time bucket, or `no_span` if no window of the query covers this time.
  std::uint32_t span_of(std::uint64_t ms) {
    const auto time = static_cast<std::int64_t>(ms);
    if (time < begin_ || time >= end_) move_to(time);
    return span_;
  }
  std::uint32_t span_of(const ulid& id) {
    return span_of(static_cast<std::uint64_t>(axis_.counted_ms(id)));
  }

 private:
  void move_to(std::int64_t ms) {
    using limits = std::numeric_limits<std::int64_t>;
    const auto next = std::ranges::upper_bound(axis_.edges, ms);
    begin_ = next == axis_.edges.begin() ? limits::min() : *(next - 1);
    end_ = next == axis_.edges.end() ? limits::max() : *next;
    span_ = axis_.span_of(ms).value_or(no_span);
  }

  const series_axis& axis_;
  std::int64_t begin_ = 0;  // `span_` is valid for times in [begin_, end_).
  std::int64_t end_ = 0;
  std::uint32_t span_ = no_span;
};

}  // namespace oklog
