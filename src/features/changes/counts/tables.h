// Defines the plain data that `oklog changes` collects. Pass 1 builds an overview of all lines, and
// pass 2 runs a few narrow queries, called probes.
//
// For a busy service, fields are parsed only in a sample of lines. A sampled line's weight is the
// number of lines that it represents. Rare patterns and quiet services are read in full, with
// weight 1.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "features/changes/counts/unit_events.h"
#include "oklog/query/level.h"
#include "oklog/query/shape.h"

namespace oklog::changes {

inline constexpr std::uint32_t range_spans = 30;
inline constexpr std::uint32_t ranges_before = 5;
inline constexpr std::size_t probes_max = 64;
inline constexpr std::size_t probe_lines_max = 60;
inline constexpr std::size_t probed_text_bytes_max = 8192;

// One count for each time bucket of the overview.
using interval_counts = std::vector<std::uint64_t>;

// Counts the lines with one pattern and level. Labels can give one pattern several levels.
struct pattern_interval_counts {
  pattern_id id;
  std::string text;
  line_level level = line_level::none;
  bool is_access = false;  // True for access log lines and lines with an HTTP method and status.
  interval_counts lines;
};

// Counts the lines with one value of a field or label, as sums of sample weights. IDs, timestamps,
// messages, levels and durations are not counted.
struct field_counts {
  std::string name;  // In the syntax of -where.
  std::string value;
  bool is_label = false;
  interval_counts lines;
  interval_counts errors;
};

// A duration that was found in a sampled line.
struct measure {
  std::uint32_t span = 0;
  std::uint32_t shape = 0;  // An index into the service's `shapes`.
  float amount = 0;
  float weight = 1;
};

struct duration_counts {
  std::string name;
  std::string extract;      // The -extract expression that defines `name`, for a duration in text.
  bool has_unit = false;    // If true, amounts are in seconds. Otherwise they are as written.
  double unit_seconds = 0;  // Seconds per unit: 1 if `has_unit`, 0.001 for `took_ms`, 0 if unknown.
  std::vector<measure> measures;  // Sorted by time.
  // For each of the service's field values, the sorted indexes of its lines in `measures`.
  std::vector<std::vector<std::uint32_t>> by_value;
};

// Counts systemd's messages about one unit. These counts are never sampled.
struct unit_counts {
  std::string name;
  std::array<interval_counts, unit_event_kinds> lines;

  const interval_counts& lines_with(unit_event_kind kind) const {
    return lines.at(static_cast<std::size_t>(kind));
  }
};

struct service_counts {
  std::string name;  // service_name
  // If several dated files were merged (see dated_names.h), this regex matches their names.
  std::string name_regex;
  interval_counts lines;  // May exceed the sum over all patterns if the overview is coarse.
  interval_counts errors;
  interval_counts sampled;  // The number of lines whose fields were parsed.
  std::vector<pattern_interval_counts> shapes;
  std::vector<field_counts> values;  // Sorted by name and value.
  std::vector<duration_counts> durations;
  std::vector<unit_counts> units;
  // True if patterns up to `lacking_level` were dropped, so none at those levels can be called new.
  bool lacks_shapes = false;
  line_level lacking_level = line_level::none;
  bool is_estimated = false;  // True if the baseline counts are estimates (see skimmed.h).

  // Returns the -where condition that selects the service's lines.
  std::string condition() const {
    return name_regex.empty() ? "service_name=" + name : "service_name~" + name_regex;
  }
};

struct overview {
  std::uint64_t begin_ms = 0;
  std::uint64_t step_ms = 1;
  std::uint64_t end_ms = 0;  // The last time bucket may be incomplete.
  std::uint32_t spans = 0;
  std::uint32_t range_begin = 0;         // The first time bucket of the requested range.
  std::vector<service_counts> services;  // Sorted by name.
  bool sampled = false;                  // True if any sample weight is greater than 1.
  bool coarse = false;  // True if patterns, values or services were dropped to save memory.
  // Set if the request has a search. The start of the first bucket in which its topics have lines.
  std::optional<std::uint64_t> stored_from_ms;
};

// A query for the lines that match both the user's search and these -where conditions.
struct probe {
  std::vector<std::string> where;
  std::string extract = {};  // May be empty.
  std::uint64_t from_ms = 0;
  std::uint64_t to_ms = 0;     // excluded
  std::size_t lines_kept = 1;  // At most `probe_lines_max`.
  std::string search = {};     // A further search, which may be empty.
};

struct line_value {
  std::string name;
  std::string value;
  bool is_label = false;
  std::uint64_t lines = 1;
};

struct probed_line {
  std::uint64_t ms = 0;
  std::string service;
  pattern_id shape;
  std::string text;  // Truncated to `probed_text_bytes_max`.
  std::vector<line_value> values;
};

struct probe_counts {
  std::uint64_t lines = 0;  // exact
  std::uint64_t first_ms = 0;
  std::uint64_t last_ms = 0;
  std::vector<probed_line> first_lines;  // Sorted by time.
  // The most frequent values of each field and label, including IDs, with the most frequent first.
  std::vector<line_value> values;
};

}  // namespace oklog::changes
