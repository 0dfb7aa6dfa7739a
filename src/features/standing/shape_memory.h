// The shapes of lines (query/shape.h) that an alert on new shapes has seen. It is part of the
// alert's saved state, so pieces of it merge in any order. Times are unix milliseconds. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "oklog/record/erased_records.h"

namespace oklog::standing {

inline constexpr std::size_t shapes_remembered_max = 10'000;
inline constexpr std::size_t shape_memory_bytes_max = std::size_t{2} * 1024 * 1024;  // as JSON

struct seen_shape {
  std::string text;         // empty for a family of shapes
  std::int64_t last = 0;    // the time of its latest line, rounded up
  std::int64_t new_at = 0;  // the time of the line with which it was new; 0: it never was
  std::int64_t found = 0;   // when that was noticed
  ulid line = {};           // that `text` was made from; zero: an older version did not save it
  friend bool operator==(const seen_shape&, const seen_shape&) = default;
};

struct shape_memory {
  std::int64_t learns_to = 0;   // when the rule started afresh; older lines are only learned
  std::int64_t first_line = 0;  // the oldest line in the rule's topics; 0: there is none yet
  std::int64_t read_to = 0;     // all matches before this time have been seen
  std::int64_t reported = 0;    // the shapes found up to this time have been put into messages
  std::map<std::string, seen_shape, std::less<>> seen;  // by the id of the pattern

  void merge(const shape_memory& other);
  // Beyond the limits, drops the shapes that were seen longest ago. True if it dropped any.
  bool trim();
  // Clears the texts that were made from these records, or may have been. The shapes stay known.
  // True if there were any.
  bool drop_erased(const erased_records& list);
  friend bool operator==(const shape_memory&, const shape_memory&) = default;
};

}  // namespace oklog::standing
