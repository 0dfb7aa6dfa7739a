// Defines a finding, which is one difference from the baseline. It holds only data, not wording.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "oklog/base/time.h"
#include "oklog/query/level.h"

namespace oklog::changes {

inline constexpr std::size_t findings_max = 7;
inline constexpr std::size_t new_errors_max = 5;

// Selects a subset of the lines that the request covers. The request's own conditions are omitted.
struct line_choice {
  std::vector<std::string> where;  // As in where=, with unquoted values. All must match.
  std::string search;              // As in search=. Empty if `where` is sufficient.
  wall_time from;                  // In whole milliseconds. Both ends are inclusive.
  wall_time to;
  std::string extract = {};  // As in extract=, for a duration in free text.
};

struct shared_value {
  std::string name;
  std::string value;
  double share = 0;        // The fraction of the finding's lines with this value, from 0 to 1.
  double other_share = 0;  // The same fraction among the service's other lines.
};

// Describes a duration field whose values have increased.
struct slowdown {
  std::string field;
  std::uint32_t percentile = 0;  // 50 or 95
  double seconds = 0;
  double usual_seconds = 0;
  bool has_unit = true;  // If false, both durations are unitless numbers as written in the lines.
};

// A new version or a rare line that appeared shortly before a finding began.
struct earlier_event {
  wall_time at;
  std::string service;
  std::string name;  // The field whose `value` is the new version. Empty for a rare line.
  std::string value;
  std::string example;
  std::uint64_t similar_lines = 0;  // How often the rare line's pattern occurs in the period read.
  line_choice choice;
};

enum class finding_kind : std::uint8_t { new_lines, more, silent, slower, place, failed };

struct finding {
  finding_kind kind = finding_kind::new_lines;
  std::string service;                // Empty for a `place` finding.
  std::vector<std::string> services;  // For a `place` finding, the services that fail there.
  // For a `failed` finding, `service` is the unit, and these services logged its failure.
  std::vector<std::string> reporters;
  line_level level = line_level::none;
  std::string pattern;  // The pattern's text. Empty if the finding is not about one pattern.
  std::string name;     // With `value`, the field value that the finding is limited to, if any.
  std::string value;
  wall_time since;
  std::optional<wall_time> until;  // Set if the change has ended.
  std::uint64_t lines = 0;         // The line count in that period. For `slower`, only slow lines.
  double usual_lines = 0;          // The expected count for a period of the same length.
  std::optional<slowdown> slower;
  std::string example;
  // If `example` is only a part of a stack trace, this is more of the trace, for the summary.
  std::string trace;
  std::vector<shared_value> shared;
  std::vector<earlier_event> just_before;
  std::vector<finding> symptoms;  // Findings grouped under this one. They are never nested.
  // Selects the lines counted in `lines`. For `silent`, it includes the last lines before the gap.
  line_choice choice;
  std::vector<std::uint64_t> counts;  // The line count in each time bucket of the report's range.
  double usual_count = 0;             // The expected line count per time bucket.
  double score = 0;                   // Findings are ranked by this score.
};

}  // namespace oklog::changes
