// Parses the responses of a node's routes (see docs/reference/protocol.md).
#pragma once

#include <string>
#include <vector>

#include "oklog/base/json.h"
#include "oklog/base/ulid.h"
#include "oklog/http/local_request.h"
#include "oklog/query/coverage.h"

namespace oklog::mcp {

struct found_object {
  json object;
  coverage covered;
};

// Parses a response that is one JSON object, with its summary in the field `summary_name` unless
// that is empty. Fails if the response is not an object or reports an error.
result<found_object> read_object(const http::held_response& response,
                                 std::string_view summary_name);
// Fails with `corruption` if `summary` is not a valid summary.
result<coverage> read_coverage(const json& summary);

struct found_line {
  ulid id;
  std::string topic;
  json labels;
  std::string text;
  bool is_context = false;
};

struct found_lines {
  std::vector<found_line> lines;
  coverage covered;  // A truncated response has no summary, so it counts as partial.
  json sorted;       // The report of /store/sorted, or null.
};

// Parses a response of /store/query with format=json and summary=1. Fails if it ended early.
result<found_lines> read_lines(const http::held_response& response);

}  // namespace oklog::mcp
