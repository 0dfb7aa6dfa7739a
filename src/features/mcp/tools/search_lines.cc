// Implements the search_lines tool on top of /store/query and /store/sorted.
#include "features/mcp/tools/line_rows.h"
#include "features/mcp/tools/suggestions.h"
#include "features/mcp/tools/tool.h"
#include "features/mcp/tools/untrusted_text.h"
#include "oklog/query/sort/sort_table.h"

namespace oklog::mcp {
namespace {

bool wants_newest(const tool_call& call) {
  return call.given.text("order") == "newest";
}

result<http::target> ask_for_lines(const tool_call& call) {
  http::target asked{"/store/query", call.lines.as_parameters()};
  // Request one extra line to find out whether there is a next page and where it begins.
  asked.query.push_back({"limit", std::to_string(call.given.number("limit") + 1)});
  if (call.given.has("sort")) {
    if (!wants_newest(call)) {
      return fail(errc::invalid,
                  "'order' cannot be combined with 'sort'. For the lowest values, use FIELD:asc");
    }
    asked.path = "/store/sorted";
    asked.query.push_back({"sort", call.given.text("sort")});
  } else {
    asked.query.push_back({"order", wants_newest(call) ? "desc" : "asc"});
  }
  asked.query.push_back({"format", "json"});
  asked.query.push_back({"summary", "1"});
  return asked;
}

void suggest_next_page(const tool_call& call, const ulid& next, tool_response& out) {
  const selection rest =
      wants_newest(call) ? call.lines.ending_at(next) : call.lines.starting_at(next);
  out.suggest("Show the next lines", "search_lines",
              rest.as_arguments(
                  {{"order", call.given.text("order")}, {"limit", call.given.number("limit")}}));
  out.suggest("Group all matches by pattern", "find_patterns", call.lines.as_arguments());
  suggest_count_over_time("Count the matches over time", call.lines, out);
}

result<> tell_lines(const tool_call& call, const http::held_response& response,
                    tool_response& out) {
  TRY_LET(const found_lines found, read_lines(response));
  out.set_coverage(found.covered);
  for (const std::string& note : sort_notes(found.sorted)) {
    out.note("Sorting: " + visible(note) + ".");
  }
  if (found.lines.empty() && count_in(found.sorted, "matches") > 0) {
    out.set_summary("No matching line could be sorted.");
    out.suggest("List the available fields", "list_fields", call.lines.as_arguments());
    return {};
  }
  if (found.lines.empty()) {
    out.set_summary("No lines match " + call.lines.range_text() + ".");
    suggest_wider_search(call.lines, out);
    return {};
  }
  // Hold back the last line of a truncated response, so that the next page can start with it.
  const bool keep_last = response.truncated && found.lines.size() > 1;
  const std::size_t wanted =
      std::min<std::size_t>(call.given.number("limit"), found.lines.size() - (keep_last ? 1 : 0));
  line_rows rows(out);
  std::size_t shown = 0;
  while (shown < wanted && rows.add(found.lines[shown], line_bytes_usually)) ++shown;
  rows.finish();
  const bool more = shown < found.lines.size();
  const bool sorted = call.given.has("sort");
  const std::string order = sorted ? "sorted by " + quoted_value(call.given.text("sort"))
                                   : call.given.text("order") + " first";
  out.set_summary("Matching lines " + call.lines.range_text() + ", " + order + ": " +
                  std::to_string(shown) +
                  (more || response.truncated ? " shown, and there are more." : ", all shown.") +
                  " Rows: id, time, [source], line.");
  out.suggest("Show the context of the first line", "show_context",
              {{"id", format(found.lines.front().id)}});
  if (more && !sorted) suggest_next_page(call, found.lines[shown].id, out);
  return {};
}

}  // namespace

tool search_lines_tool() {
  return {"search_lines",
          "Search log lines",
          "Shows log lines that match a search, each with its ID, time, topic and labels. For an "
          "overview of many lines, use find_patterns or count_lines instead.",
          selection_parameters({{"order", "Which lines to show first.", {"newest", "oldest"}},
                                {"sort",
                                 "Show the lines with the highest values of this field instead, "
                                 "such as `took`. Use `took:asc` for the lowest."},
                                {"limit", "The number of lines.", {}, number_range{1, 200, 20}}}),
          ask_for_lines,
          tell_lines};
}

}  // namespace oklog::mcp
