// Implements the count_lines tool on top of /store/calc.
#include <algorithm>
#include <cstdio>
#include <map>
#include <optional>
#include <utility>

#include "features/mcp/tools/responses.h"
#include "features/mcp/tools/suggestions.h"
#include "features/mcp/tools/tool.h"
#include "features/mcp/tools/untrusted_text.h"
#include "oklog/query/histogram.h"

namespace oklog::mcp {
namespace {

constexpr std::uint64_t count_steps_max = 150;

result<> check_step(const tool_call& call) {
  const auto step = count_step::parse(call.given.text("every"));
  const std::string fitting = step_for(call.lines);
  if (!step) {
    return fail(errc::invalid, "'every' must be a duration, such as " + fitting);
  }
  if (call.lines.length_ms() / step->width_ms <= count_steps_max) return {};
  return fail(errc::invalid, "'every' produces more than " + std::to_string(count_steps_max) +
                                 " steps. Use " + fitting + " or a shorter range");
}

result<http::target> ask_for_counts(const tool_call& call) {
  if (call.given.has("every")) {
    TRY(check_step(call));
  }
  http::target asked{"/store/calc", call.lines.as_parameters()};
  asked.query.push_back({"calc", call.given.has("calc") ? call.given.text("calc") : "count"});
  for (const char* name : {"by", "every", "extract"}) {
    if (call.given.has(name)) asked.query.push_back({name, call.given.text(name)});
  }
  asked.query.push_back({"limit", std::to_string(call.given.number("limit"))});
  return asked;
}

std::string result_text(const json& number) {
  if (!number.is_number()) return "-";
  if (!number.is_number_float()) return json_text(number);
  char text[32];
  std::snprintf(text, sizeof text, "%.6g", number.get<double>());
  return text;
}

// Formats the results of one group in one step, as in `"web1": 12, 0.25`.
std::string results_cell(const json& row) {
  std::string cell;
  if (row.contains("value")) cell = quoted_value(text_in(row, "value")) + ": ";
  if (flag_in(row, "others")) cell = "(other values): ";
  if (flag_in(row, "none")) cell = "(without the field): ";
  const char* separator = "";
  for (const json& number : list_in(row, "results")) {
    cell.append(std::exchange(separator, ", ")).append(result_text(number));
  }
  return cell;
}

void add_step_rows(const json& counts, tool_response& out) {
  std::map<std::uint64_t, std::string> steps;
  for (const json& row : list_in(counts, "rows")) {
    std::string& cells = steps[count_in(row, "from_ms")];
    cells.append(cells.empty() ? "" : " | ").append(results_cell(row));
  }
  for (const auto& [from_ms, cells] : steps) out.add_row(time_text(from_ms) + " " + cells);
  if (counts.contains("by")) out.note("Steps and values that have no lines are omitted.");
}

std::string counts_summary(const tool_call& call, const json& counts) {
  std::string text = "Matching lines " + call.lines.range_text() + ": " +
                     std::to_string(count_in(counts, "total")) + ". Rows: ";
  if (call.given.has("every")) text += "start of the step (the first and last may be short), ";
  if (call.given.has("by")) text += "value of " + quoted_value(call.given.text("by")) + ", ";
  const char* separator = "";
  for (const json& function : list_in(counts, "functions")) {
    text.append(std::exchange(separator, ", ")).append(visible(text_in(function, "name")));
    if (function.contains("unit")) text.append(" in ").append(text_in(function, "unit"));
    if (!flag_in(function, "exact"))
      text += flag_in(function, "rounded") ? " (rounded)" : " (estimated)";
  }
  return text + ".";
}

void note_unused_values(const json& counts, tool_response& out) {
  if (const std::uint64_t lines = count_in(counts, "lines_in_part"); lines > 0) {
    out.note("Lines with an array that could not be counted exactly: " + std::to_string(lines) +
             ".");
  }
  for (const json& field : list_in(counts, "fields")) {
    const std::string name = quoted_value(text_in(field, "name"));
    const std::uint64_t unused = count_in(field, "not_numbers") + count_in(field, "other_units");
    if (count_in(field, "values") == 0) {
      out.note("No matching line has the field " + name +
               ". Use list_fields to see the available fields.");
    } else if (unused > 0) {
      out.note("Values of " + name + " that were skipped because they are not numbers or have a " +
               "different unit: " + std::to_string(unused) + ".");
    }
  }
}

void note_missing_group(const tool_call& call, const json& counts, tool_response& out) {
  const auto lacks_field = [](const json& row) { return flag_in(row, "none"); };
  const json& rows = list_in(counts, "rows");
  if (rows.empty() || !std::all_of(rows.begin(), rows.end(), lacks_field)) return;
  out.note("No matching line has the field " + quoted_value(call.given.text("by")) +
           ". Use list_fields to see the available fields.");
}

// Returns the time at which the first function's value begins its largest rise. A rise is a series
// of time steps that are each at least twice as high as all earlier steps.
std::optional<std::uint64_t> start_of_rise(const json& counts) {
  std::map<std::uint64_t, double> steps;
  bool has_gaps = false;  // A step without a share or an average does not count as zero.
  for (const json& row : list_in(counts, "rows")) {
    const json& results = list_in(row, "results");
    has_gaps = has_gaps || (steps.empty() && !results.empty() && results.front().is_null());
    if (results.empty() || !results.front().is_number()) continue;
    steps[count_in(row, "from_ms")] += results.front().get<double>();
  }
  const std::uint64_t width_ms = count_in(counts, "width_ms");
  const std::uint64_t second_ms = count_in(counts, "from_ms") + width_ms;
  std::optional<std::uint64_t> found;
  std::uint64_t run_begin_ms = 0;
  std::uint64_t run_end_ms = 0;
  double highest = 0;
  double largest = 0;
  for (const auto& [from_ms, value] : steps) {
    // The first step may be shorter than the others, so it is not a fair baseline for the second.
    const bool comparable = from_ms > second_ms || (from_ms == second_ms && highest == 0);
    const double rise = value - highest;
    const bool has_baseline = !has_gaps || from_ms != steps.begin()->first;
    if (comparable && has_baseline && rise > 0 && rise >= highest) {
      if (from_ms != run_end_ms) run_begin_ms = from_ms;
      run_end_ms = from_ms + width_ms;
      if (rise > largest) found = run_begin_ms;
      largest = std::max(largest, rise);
    }
    highest = std::max(highest, value);
  }
  return found;
}

void suggest_after_steps(const tool_call& call, const json& counts, tool_response& out) {
  const auto rise_ms = start_of_rise(counts);
  if (!rise_ms) {
    out.suggest("Group the matches by pattern", "find_patterns", call.lines.as_arguments());
    return;
  }
  out.note("The largest increase begins in the step that starts at " + time_text(*rise_ms) + ".");
  // Start one step earlier, because the rise may have begun at the end of that step.
  const selection since = call.lines.starting_at(
      std::max(call.lines.from(), ulid::lowest(*rise_ms - count_in(counts, "width_ms"))));
  ordered_json new_patterns =
      since.without_search().as_arguments({{"new_since", time_text(since.from().ms())}});
  new_patterns.erase("from");
  out.suggest("Find patterns in all lines that are new since just before the increase",
              "find_patterns", new_patterns);
  out.suggest("Show the first matches after the increase began", "search_lines",
              since.as_arguments({{"order", "oldest"}}));
}

void suggest_after_counts(const tool_call& call, const json& counts, tool_response& out) {
  if (!call.given.has("every")) {
    ordered_json same{{"every", step_for(call.lines)}};
    for (const char* name : {"calc", "by", "extract"}) {
      if (call.given.has(name)) same[name] = call.given.text(name);
    }
    out.suggest("Show the same result over time", "count_lines", call.lines.as_arguments(same));
  }
  if (call.given.has("extract")) return;  // The other tools cannot use extracted fields.
  const json& rows = list_in(counts, "rows");
  if (call.given.has("every")) {
    suggest_after_steps(call, counts, out);
  } else if (!rows.empty()) {
    suggest_lines_with(call.lines, call.given.text("by"), text_in(rows.front(), "value"), out);
  }
}

result<> tell_counts(const tool_call& call, const http::held_response& response,
                     tool_response& out) {
  TRY_LET(const found_object found, read_object(response, "coverage"));
  const json& counts = found.object;
  out.set_coverage(found.covered);
  if (count_in(counts, "total") == 0) {
    out.set_summary("No lines match " + call.lines.range_text() + ".");
    suggest_wider_search(call.lines, out);
    return {};
  }
  out.set_summary(counts_summary(call, counts));
  if (call.given.has("every")) {
    add_step_rows(counts, out);
  } else {
    for (const json& row : list_in(counts, "rows")) out.add_row(results_cell(row));
  }
  note_unused_values(counts, out);
  note_missing_group(call, counts, out);
  suggest_after_counts(call, counts, out);
  return {};
}

}  // namespace

tool count_lines_tool() {
  return {"count_lines",
          "Count and calculate",
          "Counts matching log lines or calculates statistics from their fields: in total, over "
          "time (`every`), per field value (`by`), or both. Use it to see when a problem began, "
          "how large it is, and which hosts or services it affects.",
          selection_parameters(
              {{"every",
                "The length of each time step, such as `1m` or `1h` (at most 150 steps). Default: "
                "a single total."},
               {"by", "The fields to group by, such as `host`, `level` or `status,path`."},
               {"calc",
                "Comma-separated functions: `count` (default), `rate` (lines per second), "
                "`count(status>=500)`, `percent(status>=500)`, "
                "`count(distinct user)`, and `sum`, `avg`, `min`, `max` or `p50` to `p99.9` of a "
                "field, as in `p95(took), count`."},
               {"extract",
                "A regular expression whose named groups become fields. Use it for numbers in "
                "plain text: `took (?P<ms>\\d+)ms`."},
               {"limit",
                "The number of `by` values to return, ranked by the first function.",
                {},
                number_range{1, 200, 10}}}),
          ask_for_counts,
          tell_counts};
}

}  // namespace oklog::mcp
