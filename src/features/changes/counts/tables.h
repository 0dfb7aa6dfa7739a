// What is counted for `oklog changes`, as plain values. Pass 1 fills an overview of all lines;
// pass 2 looks at the lines of a few probes.
//
// Fields are read in a sample of a busy service's lines. A sampled line has a weight: the number of
// lines that it stands for. Rare shapes and quiet services are read completely, with weights of 1.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "oklog/query/level.h"
#include "oklog/query/shape.h"

namespace oklog::changes {

inline constexpr std::uint32_t range_spans = 30;
inline constexpr std::uint32_t ranges_before = 5;
inline constexpr std::size_t probes_max = 64;
inline constexpr std::size_t probe_lines_max = 60;

// One number for each span of the overview.
using span_counts = std::vector<std::uint64_t>;

// The lines with one shape and level. Labels can give one shape several levels.
struct shape_counts {
  pattern_id id;
  std::string text;
  line_level level = line_level::none;
  bool is_access = false;  // a line of an access log, or one with a request's method and status
  span_counts lines;
};

// The lines with one value of a field or label. Ids, times, messages, levels and durations are
// left out. The numbers are sums of weights.
struct field_counts {
  std::string name;  // as -where takes it
  std::string value;
  bool is_label = false;
  span_counts lines;
  span_counts errors;
};

// A duration in a sampled line.
struct measure {
  std::uint32_t span = 0;
  std::uint32_t shape = 0;  // index into the service's shapes
  float amount = 0;
  float weight = 1;
};

struct duration_counts {
  std::string name;
  std::string extract;      // for a duration in prose: the -extract that defines `name`
  bool has_unit = false;    // then amounts are seconds; otherwise they are the numbers as written
  double unit_seconds = 0;  // of an amount: 1 with a unit, 0.001 for `took_ms`, 0 if unknown
  std::vector<measure> measures;  // in order of time
  // For each of the service's values, the indexes of the measures whose lines have it, ascending.
  std::vector<std::vector<std::uint32_t>> by_value;
};

struct service_counts {
  std::string name;   // service_name
  span_counts lines;  // may exceed the sum of the shapes if the overview is coarse
  span_counts errors;
  span_counts sampled;  // lines whose fields were read
  std::vector<shape_counts> shapes;
  std::vector<field_counts> values;  // sorted by name and value
  std::vector<duration_counts> durations;
  // Some shapes of this level or below were not told apart, so none of these can be called new.
  bool lacks_shapes = false;
  line_level lacking_level = line_level::none;
  bool is_estimated = false;  // before the range (skimmed.h)
};

struct overview {
  std::uint64_t begin_ms = 0;
  std::uint64_t step_ms = 1;
  std::uint64_t end_ms = 0;  // the last span may be unfinished
  std::uint32_t spans = 0;
  std::uint32_t range_begin = 0;         // the first span of the range
  std::vector<service_counts> services;  // sorted by name
  bool sampled = false;                  // some weight is over 1
  bool coarse = false;  // shapes, values or services were left out for lack of room
  // With a search: the first span in which its topics have any line, matching or not.
  std::optional<std::uint64_t> stored_from_ms;
};

// The lines of the user's search that also meet these conditions, written as for -where.
struct probe {
  std::vector<std::string> where;
  std::string extract = {};  // may be empty
  std::uint64_t from_ms = 0;
  std::uint64_t to_ms = 0;     // excluded
  std::size_t lines_kept = 1;  // at most probe_lines_max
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
  std::string text;  // a very long one is cut
  std::vector<line_value> values;
};

struct probe_counts {
  std::uint64_t lines = 0;  // exact
  std::uint64_t first_ms = 0;
  std::uint64_t last_ms = 0;
  std::vector<probed_line> first_lines;  // in order of time
  // The most frequent values of each field and label, ids included; the most frequent first.
  std::vector<line_value> values;
};

}  // namespace oklog::changes
