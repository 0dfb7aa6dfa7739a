// Describes the samples that one range aggregation needs from the stored lines. The query engine
// returns them as a `series_table`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "features/loki/logql/syntax/tree.h"
#include "oklog/base/result.h"
#include "oklog/query/series_table.h"

namespace oklog::logql {

// Times are in Unix milliseconds. An instant query has a single time and a step of 0.
struct evaluation_times {
  std::int64_t first_ms = 0;
  std::int64_t last_ms = 0;
  std::int64_t step_ms = 0;
  std::uint32_t fraction_ns = 0;  // The time of an instant query may lie between two milliseconds.
};

struct sample_request {
  range_aggregation range;
  // The grouping of a directly enclosing `sum`, if that sum can be computed while lines are read.
  std::optional<label_grouping> summed_by = {};
  evaluation_times times = {};  // Rounded to steps.
  series_axis axis = {};        // Empty if no stored line can lie in a window.
  cell_needs needs = {};
};

// Returns `q` as LogQL, without its times. Equal texts produce the same sample for every line.
std::string query_text(const sample_request& q);
// Serializes all of `q` for another node, which restores it with parse_saved_query().
std::string to_text(const sample_request& q);
// Fails with errc::invalid.
result<sample_request> parse_saved_query(std::string_view text);

}  // namespace oklog::logql
