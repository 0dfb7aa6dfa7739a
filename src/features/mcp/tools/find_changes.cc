// Implements the find_changes tool on top of /store/changes.
#include <algorithm>

#include "features/changes/wording/finding_text.h"
#include "features/mcp/tools/responses.h"
#include "features/mcp/tools/suggestions.h"
#include "features/mcp/tools/tool.h"
#include "oklog/query/query.h"

namespace oklog::mcp {
namespace {

result<http::target> ask_what_changed(const tool_call& call) {
  http::target asked{"/store/changes", call.lines.as_parameters()};
  asked.query.push_back({"against", call.given.text("against")});
  return asked;
}

// These arguments quote untrusted log values, so they go in a data row instead of a suggested call.
std::string arguments_to_show(const selection& lines, const json& show) {
  ordered_json more{{"from", text_in(show, "from")}, {"to", text_in(show, "to")}};
  if (show.contains("extract")) more["extract"] = text_in(show, "extract");
  return json_text(lines.with_term(text_in(show, "search")).as_arguments(more));
}

void add_finding_rows(std::size_t rank, const json& finding, const selection& lines,
                      tool_response& out) {
  out.add_row(std::to_string(rank) + " " + changes::finding_headline(finding, format_rfc3339));
  for (const changes::detail_row& row : changes::finding_details(finding, format_rfc3339)) {
    out.add_row("  " + row.label + ": " + row.text);
  }
  out.add_row("  its lines: " + arguments_to_show(lines, member_in(finding, "show")));
}

void suggest_before_finding(const tool_call& call, const json& finding, tool_response& out) {
  constexpr std::uint64_t shortly_ms = 300'000;
  const auto since = parse_to(text_in(finding, "since"), call.now);
  if (!since) return;
  const ulid from = ulid::lowest(since->ms() - std::min(since->ms(), shortly_ms));
  const selection before = call.lines.without_search().starting_at(from).ending_at(*since);
  out.suggest("Show rare lines from all services just before the first finding", "find_patterns",
              before.as_arguments({{"sort", "rare"}}));
}

result<> tell_what_changed(const tool_call& call, const http::held_response& response,
                           tool_response& out) {
  TRY_LET(const found_object found, read_object(response, ""));
  TRY_LET(const coverage covered, read_coverage(found.object));
  out.set_coverage(covered);
  const json& findings = list_in(found.object, "findings");
  const std::uint64_t lines = count_in(found.object, "lines");
  const std::string outcome =
      findings.empty() ? changes::without_findings(found.object)
                       : "Findings, most significant first: " + std::to_string(findings.size());
  out.set_summary("Matching lines " + call.lines.range_text() + ": " + std::to_string(lines) +
                  ". " + outcome + ".");
  for (std::size_t i = 0; i < findings.size(); ++i) {
    add_finding_rows(i + 1, findings[i], call.lines, out);
  }
  const json& new_errors = list_in(found.object, "new_errors");
  if (!new_errors.empty()) out.add_row(changes::new_errors_heading(found.object) + ":");
  for (const json& error : new_errors) {
    out.add_row("- " + changes::new_error_text(error, format_rfc3339));
    out.add_row("  its lines: " + arguments_to_show(call.lines, member_in(error, "show")));
  }
  for (const std::string& note : texts_in(found.object, "notes")) out.note("Note: " + note + ".");
  if (!findings.empty() || !new_errors.empty()) {
    out.note(
        "Pass the arguments after `its lines` to count_lines or, if they do not include `extract`, "
        "to search_lines. Events marked `preceded by` or `meanwhile` are only close in time and "
        "may "
        "be unrelated.");
    if (!findings.empty()) suggest_before_finding(call, findings.front(), out);
  } else if (lines == 0) {
    suggest_wider_search(call.lines, out);
  } else {
    out.suggest("Show the rarest lines", "find_patterns",
                call.lines.as_arguments({{"sort", "rare"}}));
  }
  return {};
}

}  // namespace

tool find_changes_tool() {
  return {
      "find_changes",
      "Find what changed",
      "Reports what is unusual: new or more frequent lines, silent or slower services, "
      "concentrations of errors, and the deployments and rare lines that preceded them. In an "
      "incident, call it first, without `search`.",
      selection_parameters(
          {{"against",
            "The baseline: the five preceding ranges, or the same time a day or a week earlier.",
            {"before", "1d", "7d"}}}),
      ask_what_changed,
      tell_what_changed};
}

}  // namespace oklog::mcp
