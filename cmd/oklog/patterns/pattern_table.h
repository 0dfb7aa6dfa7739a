// Formats the response from /store/patterns as a table.
#pragma once

#include <string>

#include "cmd/oklog/query/counts.h"
#include "cmd/oklog/query/table.h"
#include "oklog/base/json.h"
#include "oklog/base/time.h"

namespace oklog::cmd {

inline constexpr std::uint64_t patterns_shown_max = 1000;

// Terminal output has sparklines and ages. Piped output has exact times, and CSV adds an example.
std::string pattern_table(const ordered_json& answer, table_look look, wall_time now);
// Returns notes on how much the table omits and on how reliably new patterns were identified.
std::vector<std::string> pattern_notes(const ordered_json& answer);
// Draws a list of numbers as a sparkline, with one character per number.
std::string small_chart(const ordered_json& counts);

// Returns the number of time buckets into which the range is divided.
std::uint32_t pattern_spans(const query_options& o);
// Prints a result and its notes, as print_counted() does.
std::variant<printed_counts, int> print_patterns(const query_options& o, const std::string& body,
                                                 wall_time now);

}  // namespace oklog::cmd
