// Implements the list_fields tool on top of /store/fields.
#include "features/mcp/tools/responses.h"
#include "features/mcp/tools/suggestions.h"
#include "features/mcp/tools/tool.h"
#include "features/mcp/tools/untrusted_text.h"

namespace oklog::mcp {
namespace {

constexpr std::uint64_t examples_of_field = 3;

result<http::target> ask_for_fields(const tool_call& call) {
  http::target asked{"/store/fields", call.lines.as_parameters()};
  const bool of_one = call.given.has("field");
  if (of_one) asked.query.push_back({"name", call.given.text("field")});
  asked.query.push_back(
      {"limit", std::to_string(of_one ? call.given.number("limit") : examples_of_field)});
  return asked;
}

std::string value_with_lines(const json& value) {
  return quoted_value(text_in(value, "value")) + ": " + std::to_string(count_in(value, "lines"));
}

std::string field_row(const json& field) {
  std::string row = quoted_value(text_in(field, "name")) + ", " + text_in(field, "type") + ", " +
                    std::to_string(count_in(field, "lines"));
  for (const json& value : list_in(field, "values")) {
    row.append(" | ").append(value_with_lines(value));
  }
  return row;
}

void tell_field_names(const tool_call& call, const json& sample, tool_response& out) {
  const json& fields = list_in(sample, "fields");
  const std::size_t wanted = std::min<std::size_t>(call.given.number("limit"), fields.size());
  std::size_t shown = 0;
  while (shown < wanted && out.add_row(field_row(fields[shown]))) ++shown;
  out.set_summary(
      "Fields in the newest " + std::to_string(count_in(member_in(sample, "sample"), "lines")) +
      " matching lines " + call.lines.range_text() + ": " + std::to_string(fields.size()) +
      ", of which " + std::to_string(shown) +
      " are shown. Rows: name, type, line count | most frequent values with their line counts.");
  out.suggest("List all topics", "list_fields", call.lines.as_arguments({{"field", "topic"}}));
  out.suggest("Count lines by level over time", "count_lines",
              call.lines.as_arguments({{"by", "level"}, {"every", step_for(call.lines)}}));
}

void tell_field_values(const tool_call& call, const json& counts, tool_response& out) {
  const std::string field = call.given.text("field");
  const json& values = list_in(counts, "values");
  out.set_summary("Values of " + quoted_value(field) + " in all " +
                  std::to_string(count_in(counts, "total")) + " matching lines " +
                  call.lines.range_text() + ". Rows: value, line count.");
  for (const json& value : values) out.add_row(value_with_lines(value));
  out.note("Lines with other values: " + std::to_string(count_in(counts, "others")) +
           ". Lines without the field: " + std::to_string(count_in(counts, "none")) + ".");
  if (!flag_in(counts, "exact")) {
    out.note("There are too many values to count exactly, so each count may be up to " +
             std::to_string(count_in(counts, "short_by")) + " too low.");
  }
  if (values.empty()) {
    out.suggest("List the available fields", "list_fields", call.lines.as_arguments());
    return;
  }
  suggest_lines_with(call.lines, field, text_in(values.front(), "value"), out);
  out.suggest("Count the values over time", "count_lines",
              call.lines.as_arguments({{"by", field}, {"every", step_for(call.lines)}}));
}

result<> tell_fields(const tool_call& call, const http::held_response& response,
                     tool_response& out) {
  TRY_LET(const found_object found, read_object(response, "coverage"));
  out.set_coverage(found.covered);
  if (list_in(found.object, "fields").empty() && count_in(found.object, "total") == 0) {
    out.set_summary("No lines match " + call.lines.range_text() + ".");
    suggest_wider_search(call.lines, out);
  } else if (call.given.has("field")) {
    tell_field_values(call, found.object, out);
  } else {
    tell_field_names(call, found.object, out);
  }
  return {};
}

}  // namespace

tool list_fields_tool() {
  return {"list_fields",
          "List fields and values",
          "Lists the fields and labels of the newest 1000 matching log lines, with typical values. "
          "With `field`, it lists that field's values in all matching lines. Use it to learn what "
          "you can search and group by.",
          selection_parameters(
              {{"field", "The name of one field, such as `topic`, `host` or `status`."},
               {"limit", "The number of fields or values.", {}, number_range{1, 200, 30}}}),
          ask_for_fields,
          tell_fields};
}

}  // namespace oklog::mcp
