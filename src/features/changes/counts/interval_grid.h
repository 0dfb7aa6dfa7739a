// Defines time buckets ("spans") that start at whole multiples of their width, so that a block's
// cached counts remain valid when the time range moves.
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <string>

#include "features/changes/counts/tables.h"
#include "oklog/base/bytes.h"

namespace oklog::changes {

inline constexpr std::uint32_t grid_spans_max = 512;

// Time buckets are numbered from the Unix epoch.
struct interval_grid {
  std::uint64_t step_ms = 1;
  std::uint64_t first = 0;
  std::uint64_t range_first = 0;
  std::uint64_t end_ms = 1;

  // Returns a grid with about `range_spans` buckets in the range and `ranges_before` times as many
  // before it. A bucket width of up to one day always divides a day evenly.
  static interval_grid over(std::uint64_t from_ms, std::uint64_t last_ms);
  // Shifts the range back by `ms`. The new grid also covers one range length before the shifted
  // range and up to one after it.
  interval_grid earlier_by(std::uint64_t ms) const;

  std::uint64_t begin_ms() const { return first * step_ms; }
  std::uint64_t last() const { return (end_ms - 1) / step_ms; }
  std::uint32_t spans() const { return static_cast<std::uint32_t>(last() - first + 1); }
  // Returns the index of the bucket that contains `ms`, relative to `first`.
  std::uint32_t span_of(std::uint64_t ms) const {
    return static_cast<std::uint32_t>(std::clamp(ms / step_ms, first, last()) - first);
  }
};

// Holds a line count per time bucket. Empty buckets at either end use no memory.
class interval_series {
 public:
  void add(std::uint32_t span, std::uint64_t lines) {
    if (span - first_ >= lines_.size()) reach(span, 1);
    lines_[span - first_] += lines;
  }
  void add(const interval_series& other);
  std::uint64_t total() const;
  interval_counts spread(const interval_grid& grid) const;
  std::size_t bytes() const { return sizeof *this + lines_.capacity() * sizeof(std::uint64_t); }

  void pack(const interval_grid& grid, std::string& out) const;
  // Merges a packed series into this one. Returns false if the bytes are invalid.
  bool unpack(const interval_grid& grid, bytes_reader& in);

 private:
  // Allocates `size` buckets starting at `first`, and returns them.
  std::span<std::uint64_t> reach(std::uint32_t first, std::size_t size);

  std::uint32_t first_ = 0;
  interval_counts lines_;
};

}  // namespace oklog::changes
