#include "features/mcp/tools/responses.h"

#include "oklog/base/text.h"
#include "oklog/query/terminal.h"

namespace oklog::mcp {
namespace {

constexpr std::size_t reported_error_bytes_max = 500;

result<found_line> read_found_line(const json& row) {
  const auto id = parse_ulid(text_in(row, "ulid"));
  if (!id) return fail(errc::corruption, "the node's response is not a list of lines");
  return found_line{*id, text_in(row, "topic"), member_in(row, "labels"), text_in(row, "line"),
                    flag_in(row, "context")};
}

}  // namespace

result<found_object> read_object(const http::held_response& response,
                                 std::string_view summary_name) {
  if (response.truncated) {
    return fail(errc::invalid, "the node's response is too large. Use a lower 'limit'");
  }
  json object = parse_json(response.body);
  if (!object.is_object()) return fail(errc::corruption, "the node's response is not valid JSON");
  if (object.contains("error")) {
    return fail(errc::invalid, excerpt(text_in(object, "error"), reported_error_bytes_max));
  }
  coverage covered;
  if (!summary_name.empty()) {
    TRY_LET(covered, read_coverage(member_in(object, summary_name)));
  }
  return found_object{std::move(object), std::move(covered)};
}

result<coverage> read_coverage(const json& summary) {
  auto read = parse_summary(json_text(summary));
  if (!read)
    return fail(errc::corruption,
                "the node's response does not state whether the result is complete");
  return std::move(read->covered);
}

result<found_lines> read_lines(const http::held_response& response) {
  found_lines found;
  std::string_view rest = response.body;
  if (response.truncated) rest = rest.substr(0, rest.rfind('\n') + 1);
  while (!rest.empty()) {
    const std::string_view text = take_until(rest, '\n');
    if (text.empty()) continue;
    const json row = parse_json(text);
    if (row.contains("coverage")) {
      TRY_LET(found.covered, read_coverage(row));
      found.sorted = member_in(row, "sorted");
      return found;
    }
    TRY_LET(found_line line, read_found_line(row));
    found.lines.push_back(std::move(line));
  }
  if (!response.truncated || found.lines.empty()) {
    return fail(errc::closed, "the node's response does not state whether the result is complete");
  }
  // The header is only a prediction, because a node may fail after it has been sent.
  found.covered.add_missing(gap_kind::cut_off,
                            "the response was too large to read to its end, so it is unknown "
                            "whether all nodes responded. Request fewer lines");
  return found;
}

}  // namespace oklog::mcp
