// Stores one number per time bucket as prefix sums, so any interval's sum is one subtraction.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

namespace oklog::changes {

// A range of consecutive time buckets. Buckets outside the series count as zero.
struct index_interval {
  int begin = 0;
  int end = 0;  // excluded
  int size() const { return end - begin; }
  bool has(int span) const { return span >= begin && span < end; }
};

class prefix_sums {
 public:
  prefix_sums() = default;
  template <class Number>
  explicit prefix_sums(const std::vector<Number>& numbers)
      : sums_(numbers.size() + 1), spans_(static_cast<int>(numbers.size())) {
    double sum = 0;
    for (std::size_t t = 0; t < numbers.size(); ++t)
      sums_[t + 1] = sum += static_cast<double>(numbers[t]);
  }
  void append(double number) {
    sums_.push_back(sums_.back() + number);
    ++spans_;
  }
  void add(const prefix_sums& other) {
    while (spans_ < other.spans_) append(0);
    for (int t = 0; t <= spans_; ++t) sums_[static_cast<std::size_t>(t)] += other.before(t);
  }

  double at(int span) const { return in({span, span + 1}); }
  double in(index_interval s) const {
    return s.end > s.begin ? before(s.end) - before(s.begin) : 0;
  }

  // Removes empty buckets from both ends. If all are empty, returns an empty range at `s.end`.
  index_interval trimmed(index_interval s) const {
    while (s.size() > 0 && at(s.begin) == 0) ++s.begin;
    while (s.size() > 0 && at(s.end - 1) == 0) --s.end;
    return s;
  }
  int filled_spans(index_interval s) const {
    int filled = 0;
    for (int t = s.begin; t < s.end; ++t) filled += at(t) > 0;
    return filled;
  }
  int longest_gap(index_interval s) const {
    int longest = 0;
    for (int t = s.begin, gap = 0; t < s.end; ++t) {
      gap = at(t) > 0 ? 0 : gap + 1;
      longest = std::max(longest, gap);
    }
    return longest;
  }

 private:
  double before(int span) const {
    return sums_[static_cast<std::size_t>(std::clamp(span, 0, spans_))];
  }

  std::vector<double> sums_ = {0};
  int spans_ = 0;
};

// Returns part / whole, or zero if `whole` is not positive.
inline double ratio_of(double part, double whole) {
  return whole > 0 ? part / whole : 0;
}

}  // namespace oklog::changes
