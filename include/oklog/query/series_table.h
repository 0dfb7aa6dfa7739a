// Samples of lines, gathered for each series and each span of time. Tables of the same question can
// be merged, with the same result in any order.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/bytes.h"

namespace oklog {

// Span i is the milliseconds from edges[i] up to, but not including, edges[i + 1].
struct series_axis {
  std::vector<std::int64_t> edges = {};  // ascending; none, or at least two
  std::vector<bool> used = {};           // for each span: whether any window covers it

  // Nothing outside the used spans.
  std::optional<std::uint32_t> span_of(std::int64_t ms) const;
};

// What a cell keeps beside the number of its samples.
struct cell_needs {
  bool sum = false;
  bool extremes = false;
  bool ends = false;     // the first and the last value
  bool samples = false;  // every value
  bool times = false;    // and its time
};

class series_table {
 public:
  explicit series_table(cell_needs needs);

  // The number of a series. The table does not look into `key`.
  std::uint32_t series_of(std::string_view key);
  void add(std::uint32_t series, std::uint32_t span, std::int64_t time_ns, double value);
  // Many samples at once. REQUIRES: it needs no more than their sum.
  void add_many(std::uint32_t series, std::uint32_t span, std::uint64_t samples, double sum);
  // REQUIRES: the same question.
  void add(const series_table& other);

  // For another node. unpack() REQUIRES an empty one, and returns false if the bytes are invalid.
  void pack(std::string& out) const;
  bool unpack(bytes_reader& in, std::uint32_t spans);

  // It has passed its limits, has forgotten everything, and gives no result.
  bool full() const;
  std::size_t bytes() const;  // of memory, roughly
};

}  // namespace oklog
