// How many lines each of many values has, over the spans of an axis, in bounded memory.
//
// Exact up to values_counted_max different values (fewer if there are many spans). Beyond that the
// rarest are repeatedly dropped (Misra and Gries, 1982). A count is then never too high, and too
// low by at most short_by(), about 2 / values_counted_max of all lines. So a value that is more
// frequent than that is never lost.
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
    std::span<const std::uint64_t> lines;  // of each span
    std::uint64_t total;
  };

  // `values_max` is for tests.
  explicit value_counts(std::uint32_t spans, std::size_t values_max = values_counted_max);

  void add(std::string_view value, std::uint32_t span, std::uint64_t lines);
  // REQUIRES: the same number of spans.
  void add(const value_counts& other);
  // For another node. unpack() REQUIRES an empty one, and returns false if the bytes are invalid.
  void pack(std::string& out) const;
  bool unpack(bytes_reader& in);

  // The most frequent first, ties by name. Valid until the next add().
  std::vector<entry> top(std::size_t n) const;
  std::size_t size() const { return values_.size(); }
  std::size_t bytes() const;  // of memory, roughly
  // The total of each span, including dropped values.
  const std::vector<std::uint64_t>& all() const { return all_; }
  bool exact() const { return short_by_ == 0; }
  std::uint64_t short_by() const { return short_by_; }

 private:
  struct counted {
    std::uint64_t total;
    std::uint64_t weight;  // the lowest are dropped first
  };

  std::uint32_t find(std::string_view value);
  std::span<const std::uint64_t> lines_of(std::uint32_t value) const;
  void drop_rarest();

  std::size_t values_max_;
  value_dictionary values_;
  std::vector<counted> counted_;      // of each value
  std::vector<std::uint64_t> lines_;  // of each value, of each span
  std::vector<std::uint64_t> all_;
  std::uint64_t spent_ = 0;  // weights up to here are gone
  std::uint64_t short_by_ = 0;
};

}  // namespace oklog
