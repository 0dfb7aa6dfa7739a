// Percentiles of many numbers in little memory. It keeps the numbers themselves until limit() finds
// too many. From then on it counts them in fixed buckets, 128 for each power of two, so that a
// result is off by less than 1 %, and does not depend on the order of adding and merging.
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "oklog/base/bytes.h"

namespace oklog {

// Up to so many numbers take less memory than buckets would.
inline constexpr std::size_t quantile_few_numbers = 512;

// A percentile in thousandths of a percent: p99.9 is 99,900.
struct percentile {
  static constexpr std::uint32_t whole = 100'000;
  std::uint32_t parts = 0;
};

class quantile_sketch {
 public:
  // REQUIRES: finite, and not -0.
  void add(double number);
  // The same where it takes no more memory, which is the usual case. Otherwise returns false.
  bool add_quickly(double number) {
    return buckets_ && number > 0 && buckets_->positive.count_once(bucket_of(number));
  }
  void add(const quantile_sketch& other);
  // For another node. unpack() REQUIRES an empty one, and returns false if the bytes are invalid,
  // or do not hold `count` numbers.
  void pack(std::string& out) const;
  bool unpack(bytes_reader& in, std::uint64_t count);
  // Changes to buckets if it has more than `most` numbers.
  void limit(std::size_t most) {
    if (numbers_.size() > most) use_buckets();
  }

  bool exact() const { return !buckets_; }
  // The lowest number that at least this share of all do not exceed. REQUIRES: not empty.
  double nearest_rank(percentile p) const;
  // Linear between the two nearest numbers, as Prometheus has it. REQUIRES: not empty.
  double interpolated(percentile p) const;

  // Its memory after limit(quantile_few_numbers), roughly. Never shrinks.
  std::size_t bytes() const {
    if (!buckets_) return std::min(numbers_.size(), quantile_few_numbers) * sizeof(double);
    const std::size_t counts = buckets_->positive.low.size() + buckets_->negative.low.size();
    return quantile_few_numbers * sizeof(double) + counts * sizeof(std::uint32_t);
  }

 private:
  // A bucket is the sign, the exponent and the first seven bits of the fraction.
  static constexpr unsigned ignored_bits = 45;
  static std::uint32_t bucket_of(double number) {
    return static_cast<std::uint32_t>(std::bit_cast<std::uint64_t>(number) >> ignored_bits);
  }

  // The buckets of one sign, from the lowest in use to the highest.
  struct bucket_range {
    std::uint32_t first = 0;
    std::vector<std::uint32_t> low;               // the low half of each count
    std::map<std::uint32_t, std::uint64_t> high;  // by bucket; nearly always empty

    // False if the bucket is outside the range, or its low half is full.
    bool count_once(std::uint32_t bucket) {
      const std::uint32_t at = bucket - first;
      if (at >= low.size() || low[at] == ~0U) return false;
      ++low[at];
      return true;
    }
    void add(std::uint32_t bucket, std::uint64_t count);
    void add(const bucket_range& other);
    std::uint64_t count_at(std::size_t at) const;
  };
  struct buckets {
    bucket_range positive;
    bucket_range negative;
    std::uint64_t zeros = 0;
  };

  void use_buckets();
  std::uint64_t size() const;
  double at_rank(std::uint64_t rank) const;
  static double number_for(std::uint32_t bucket);

  std::vector<double> numbers_;
  std::unique_ptr<buckets> buckets_;
};

}  // namespace oklog
