// Implements the show_context tool on top of /store/query.
#include <algorithm>

#include "features/mcp/tools/line_rows.h"
#include "features/mcp/tools/tool.h"

namespace oklog::mcp {
namespace {

// Limits the total text of the context lines, so that all rows fit in one result.
constexpr std::size_t neighbours_bytes_max = 9000;
constexpr number_range neighbours_each_way{0, 30, 10};

bool wants_all_sources(const tool_call& call) {
  return call.given.text("sources") == "all";
}

result<http::target> ask_for_context(const tool_call& call) {
  const std::string id = call.given.text("id");
  if (!parse_ulid(id)) {
    return fail(errc::invalid,
                "'id' must be a line ID of 26 characters, taken from the start of a search_lines "
                "row or from first_id or last_id in find_patterns");
  }
  return http::target{"/store/query",
                      {{"from", id},
                       {"to", id},
                       {"before", std::to_string(call.given.number("before"))},
                       {"after", std::to_string(call.given.number("after"))},
                       {"context", wants_all_sources(call) ? "all" : "stream"},
                       {"format", "json"},
                       {"summary", "1"}}};
}

void suggest_around(const tool_call& call, const std::vector<found_line>& lines,
                    tool_response& out) {
  const auto context = [&](const found_line& line, std::uint64_t before, std::uint64_t after) {
    return ordered_json{{"id", format(line.id)},
                        {"before", before},
                        {"after", after},
                        {"sources", call.given.text("sources")}};
  };
  if (!wants_all_sources(call)) {
    out.suggest("Show lines from all sources at that time", "show_context",
                {{"id", call.given.text("id")}, {"sources", "all"}});
  }
  out.suggest("Show earlier lines", "show_context",
              context(lines.front(), neighbours_each_way.max, 0));
  out.suggest("Show later lines", "show_context",
              context(lines.back(), 0, neighbours_each_way.max));
}

result<> tell_context(const tool_call& call, const http::held_response& response,
                      tool_response& out) {
  TRY_LET(const found_lines found, read_lines(response));
  out.set_coverage(found.covered);
  if (response.truncated) {
    out.note("Later lines are omitted because these lines are very long. Request fewer lines.");
  } else if (found.lines.empty()) {
    out.set_summary("No line with this ID exists in the topics that you can read.");
    return {};
  }
  out.set_summary(std::string("The line marked > and the lines within 5 minutes of it, from ") +
                  (wants_all_sources(call) ? "all sources" : "the same file or connection") +
                  ", oldest first. Rows: id, time, [source], line.");
  const std::size_t neighbour_bytes =
      std::min(line_bytes_usually, neighbours_bytes_max / found.lines.size());
  line_rows rows(out);
  for (const found_line& line : found.lines) {
    const bool added = line.is_context ? rows.add(line, neighbour_bytes)
                                       : rows.add(line, line_bytes_in_focus, "> ");
    if (!added) break;
  }
  rows.finish();
  suggest_around(call, found.lines, out);
  return {};
}

}  // namespace

tool show_context_tool() {
  return {"show_context",
          "Show the lines around a line",
          "Shows one log line in detail, with the lines just before and after it, like grep -C. "
          "Use it to see what led to an error.",
          {{"id", "The ID of a line, from search_lines or find_patterns.", {}, {}, true},
           {"before", "The number of earlier lines.", {}, neighbours_each_way},
           {"after", "The number of later lines.", {}, neighbours_each_way},
           {"sources",
            "`same`: lines from the same file or connection. `all`: lines from all sources.",
            {"same", "all"}}},
          ask_for_context,
          tell_context};
}

}  // namespace oklog::mcp
