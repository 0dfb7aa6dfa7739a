// Stores the line patterns (query/shape.h) that a rule for new patterns has seen. This is part of
// the alert's saved state, so it merges in any order. Times are Unix milliseconds. It does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "oklog/record/erased_records.h"

namespace oklog::standing {

inline constexpr std::size_t shapes_remembered_max = 10'000;
inline constexpr std::size_t shape_memory_bytes_max = std::size_t{2} * 1024 * 1024;  // As JSON.

struct seen_pattern {
  std::string text;         // Empty for a family of patterns.
  std::int64_t last = 0;    // The timestamp of the pattern's latest line, rounded up.
  std::int64_t new_at = 0;  // The timestamp of the line that made the pattern new, or 0.
  std::int64_t found = 0;   // When the pattern was detected as new.
  ulid line = {};           // The line that `text` came from. Zero if saved by an older version.
  friend bool operator==(const seen_pattern&, const seen_pattern&) = default;
};

struct seen_pattern_set {
  std::int64_t learns_to = 0;   // When the rule started over. Older lines are never reported.
  std::int64_t first_line = 0;  // The time of the oldest line in the rule's topics, or 0 if none.
  std::int64_t read_to = 0;     // All matches before this time have been processed.
  std::int64_t reported = 0;    // Patterns found up to this time have been put into messages.
  std::map<std::string, seen_pattern, std::less<>> seen;  // Keyed by pattern ID.

  void merge(const seen_pattern_set& other);
  // Evicts the least recently seen patterns to meet the limits. Returns true if it evicted any.
  bool trim();
  // Clears the text of each pattern that came, or may have come, from an erased record. The
  // patterns remain known. Returns true if any text was cleared.
  bool drop_erased(const erased_records& list);
  friend bool operator==(const seen_pattern_set&, const seen_pattern_set&) = default;
};

}  // namespace oklog::standing
