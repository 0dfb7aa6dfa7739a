// The records of one counting stream (sent_hour.h) that were sent within an hour: ranges of
// sequences, each with its lowest and highest millisecond.
#pragma once

#include <cstdint>
#include <vector>

namespace oklog::standing {

// Sequences [first, end); ms within the hour.
struct span {
  std::uint64_t first = 0;
  std::uint64_t end = 0;
  std::uint32_t lowest = 0;
  std::uint32_t highest = 0;
};

class spans {
 public:
  // repeats: the sequence is already there with another time. apart: not added either, because its
  // time does not fit those of its neighbours.
  enum class answer { added, known, repeats, apart };

  answer add(std::uint64_t sequence, std::uint32_t ms);
  // Adds sequences that directly follow the last span. False if they do not.
  bool extend(std::uint64_t first, std::uint64_t count, std::uint32_t ms);
  bool has(std::uint64_t sequence, std::uint32_t ms) const;
  enum class share { none, some, all };
  share share_of(std::uint64_t first, std::uint64_t count, std::uint32_t ms) const;
  // False, without any change, if both have the same sequence at different times.
  bool merge(const std::vector<span>& others);
  // REQUIRES: not before the last one's end.
  void append(const span& next) { all_.push_back(next); }
  // Removes from `from`, and returns, the spans that are close enough to belong to this stream's
  // count.
  std::vector<span> take_near(std::vector<span>& from) const;

  const std::vector<span>& all() const { return all_; }
  std::uint64_t size() const;  // records
  std::size_t memory() const { return all_.capacity() * sizeof(span); }

 private:
  std::vector<span> all_;  // in order, and disjoint
};

// Sequences that are further apart do not belong to one count: those of two pushed requests differ
// by multiples of 2^20 (intake/delivery.h).
inline constexpr std::uint64_t near_max = std::uint64_t{1} << 19;

}  // namespace oklog::standing
