// Which lines a call is about: the arguments `search`, `from` and `to`, which most tools share.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "features/mcp/tools/arguments.h"
#include "oklog/base/time.h"
#include "oklog/base/ulid.h"
#include "oklog/http/message.h"

namespace oklog::mcp {

// These three, followed by a tool's own.
std::vector<tool_parameter> selection_parameters(const std::vector<tool_parameter>& own);

// RFC 3339 in UTC, with milliseconds unless they are 0.
std::string time_text(std::uint64_t unix_ms);

class selection {
 public:
  // Error: invalid.
  static result<selection> read(const arguments& given, wall_time now);

  const ulid& from() const { return from_; }
  const ulid& to() const { return to_; }
  std::uint64_t length_ms() const { return to_.ms() - from_.ms(); }
  std::string range_text() const;  // "from ... to ..."

  // For a route of the node. Times such as 15m stay as they are, so that the node's clock counts.
  std::vector<http::parameter> as_parameters() const;
  // For another call, with `more`. Times are fixed, so that it is about the same lines.
  ordered_json as_arguments(const ordered_json& more = ordered_json::object()) const;

  selection starting_at(const ulid& from) const;
  selection ending_at(const ulid& to) const;
  selection with_term(std::string_view term) const;
  selection without_search() const;

 private:
  std::string search_;  // canonical, so that terms can be appended
  ulid from_;
  ulid to_;
  std::string from_text_;
  std::string to_text_;
};

}  // namespace oklog::mcp
