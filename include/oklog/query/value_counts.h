// Counts the lines for each value in each time bucket, using bounded memory.
//
// The counts are exact for up to `values_counted_max` distinct values (fewer with many buckets).
// Beyond that, the rarest values are repeatedly dropped (Misra and Gries, 1982). A count is then
// never too high, and is too low by at most short_by(), which is about 2 / `values_counted_max` of
// all lines. A value that is more frequent than that is never lost.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "oklog/base/bytes.h"
#include "oklog/query/value_dictionary.h"

namespace oklog {

inline constexpr std::size_t values_counted_max = 100'000;
inline constexpr std::size_t value_counts_bytes_max = std::size_t{16} * 1024 * 1024;

class value_counts {
 public:
  struct entry {
    std::string_view value;
    std::span<const std::uint64_t> lines;  // One count for each time bucket.
    std::uint64_t total;
  };

  // Only tests set `values_max`.
  explicit value_counts(std::uint32_t spans, std::size_t values_max = values_counted_max);

  void add(std::string_view value, std::uint32_t span, std::uint64_t lines);
  void prefetch(std::string_view value) const { values_.prefetch(value); }
  // The first time bucket of `other` is added to the bucket `first_span`, and so on.
  void add(const value_counts& other, std::uint32_t first_span = 0);
  // Serializes the counts. unpack() requires an empty object and returns false for invalid bytes.
  void pack(std::string& out) const;
  bool unpack(bytes_reader& in);

  // Returns the `n` most frequent values, breaking ties by name. Valid until the next add().
  std::vector<entry> top(std::size_t n) const;
  std::size_t size() const { return values_.size(); }
  std::size_t bytes() const;  // Returns the approximate memory use.
  // Returns the total for each time bucket, including the values that were dropped.
  const std::vector<std::uint64_t>& all() const { return all_; }
  bool exact() const { return short_by_ == 0; }
  std::uint64_t short_by() const { return short_by_; }

 private:
  struct counted {
    std::uint64_t total;
    std::uint64_t weight;  // Values with the lowest weight are dropped first.
  };

  std::uint32_t find(std::string_view value);
  std::span<const std::uint64_t> lines_of(std::uint32_t value) const;
  void drop_rarest();

  std::size_t values_max_;
  value_dictionary values_;
  std::vector<counted> counted_;      // One entry for each value.
  std::vector<std::uint64_t> lines_;  // Indexed by value, then by time bucket.
  std::vector<std::uint64_t> all_;
  std::uint64_t spent_ = 0;  // Values with at most this weight have been dropped.
  std::uint64_t short_by_ = 0;
};

}  // namespace oklog
