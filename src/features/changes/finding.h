// One thing that differs from usual, as facts without wording. Pure.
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

// Some of the lines that the request asks about. Its own conditions are not repeated here.
struct line_choice {
  std::vector<std::string> where;  // as in where=, with unquoted values; all must hold
  std::string search;              // as in search=, for what needs an OR; usually empty
  wall_time from;                  // whole milliseconds; both ends are inclusive
  wall_time to;
  std::string extract = {};  // as in extract=, for a duration that stands in prose
};

struct shared_value {
  std::string name;
  std::string value;
  double share = 0;        // of the finding's lines, from 0 to 1
  double other_share = 0;  // of the service's other lines
};

// A duration that grew.
struct slowdown {
  std::string field;
  std::uint32_t percentile = 0;  // 50 or 95
  double seconds = 0;
  double usual_seconds = 0;
  bool has_unit = true;  // false: both are plain numbers, as the lines have them
};

// A new version or a rare line shortly before a finding.
struct earlier_event {
  wall_time at;
  std::string service;
  std::string name;  // with `value`, a version that first appeared; empty for a rare line
  std::string value;
  std::string example;
  std::uint64_t similar_lines = 0;  // with a rare line's shape, in all the time that was read
  line_choice choice;
};

enum class finding_kind : std::uint8_t { new_lines, more, silent, slower, place };

struct finding {
  finding_kind kind = finding_kind::new_lines;
  std::string service;                // empty for a place
  std::vector<std::string> services;  // of a place: those whose errors gather there
  line_level level = line_level::none;
  std::string pattern;  // the text of the shape; empty if the finding is not about one shape
  std::string name;     // with `value`: the place, or the only value that is slower or silent
  std::string value;
  wall_time since;
  std::optional<wall_time> until;  // set if it is over
  std::uint64_t lines = 0;         // in that time; for `slower`, those above the limit
  double usual_lines = 0;          // expected in as much time
  std::optional<slowdown> slower;
  std::string example;
  std::vector<shared_value> shared;
  std::vector<earlier_event> just_before;
  std::vector<finding> symptoms;  // folded under this one; they have none of their own
  // Exactly the lines that `lines` counts. For `silent` it begins earlier, to show the last ones.
  line_choice choice;
  std::vector<std::uint64_t> counts;  // of such lines, in each span of the report's range
  double usual_count = 0;             // in one span
  double score = 0;                   // by which findings are ranked
};

}  // namespace oklog::changes
