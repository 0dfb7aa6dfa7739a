// Counts lines by the values of a field over time, or by those of two fields together.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/bytes.h"
#include "oklog/query/value_counts.h"

namespace oklog {

class tally {
 public:
  explicit tally(std::uint32_t buckets) : values_(buckets), pairs_(1), none_(buckets) {}

  // Counts lines that are alike, given their values for one name or two.
  void add(std::span<const std::vector<std::string_view>> found, std::uint32_t bucket,
           std::uint64_t lines);
  // For lines whose values have already been counted. REQUIRES: one name, and none of their streams
  // is decided by its labels.
  void add_known(std::string_view value, std::uint32_t bucket, std::uint64_t lines) {
    values_.add(value, bucket, lines);
  }
  void add_none(std::uint32_t bucket, std::uint64_t lines) { none_[bucket] += lines; }
  // REQUIRES: the same names and spans.
  void add(const tally& other);
  // For another node. unpack() REQUIRES an empty one, and returns false if the bytes are invalid.
  void pack(std::string& out) const;
  bool unpack(bytes_reader& in);

  std::size_t bytes() const { return values_.bytes() + pairs_.bytes(); }
  // The counts for the first name.
  const value_counts& values() const { return values_; }
  const std::vector<std::uint64_t>& none() const { return none_; }  // lines without it
  // The counts for both names together, in one span. split_pair() splits its keys.
  const value_counts& pairs() const { return pairs_; }
  struct pair {
    std::string_view first;
    std::string_view second;
    bool has_second;
  };
  static pair split_pair(std::string_view key);

 private:
  void count_pairs(std::string_view first, std::span<const std::string_view> seconds,
                   std::uint64_t lines);

  value_counts values_;
  value_counts pairs_;
  std::vector<std::uint64_t> none_;
  std::string key_;
};

}  // namespace oklog
