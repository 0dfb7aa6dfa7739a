// Groups a service's patterns by message, so that a message with varying values counts as one.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "features/changes/counts/tables.h"
#include "features/changes/detectors/prefix_sums.h"

namespace oklog::changes {

inline constexpr std::size_t joined_patterns_max = 16;

// The lines of one pattern, of a family of patterns, or of several that differ only in values.
struct pattern_lines {
  pattern_interval_counts shape;  // The member `shape.lines` is left empty.
  prefix_sums lines;
  std::vector<std::size_t> members;  // Indexes into the service's `shapes`.
  std::string further_ids = {};      // Each ID is preceded by a comma.
};

// The patterns of one level that differ only in the values of their name=value pairs.
struct message_lines {
  std::string text;
  std::vector<pattern_lines> patterns;
  prefix_sums lines;

  line_level level() const { return patterns.front().shape.level; }
  // Joins the first `joined_patterns_max` patterns.
  pattern_lines together() const;
};

pattern_lines lines_of_shape(const service_counts& service, std::size_t index);
// The result is sorted by level.
std::vector<message_lines> group_messages(const service_counts& service);

}  // namespace oklog::changes
