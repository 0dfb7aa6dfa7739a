// A line inside a line: shippers put what they have read into a string of a document of their own.
#pragma once

#include <string_view>

namespace oklog {

// Whether a quoted value of this name is read as a line: `message`, `log` and the like.
bool is_wrapper(std::string_view name);
// Whether the line in `a` decides before that in `b`. REQUIRES: both are wrappers.
bool wrapper_precedes(std::string_view a, std::string_view b);
// `status` for `message.log.status`.
std::string_view without_wrappers(std::string_view name);

// A quick test of a wrapper's value, with its escapes. Only one that passes is read.
bool may_wrap_fields(std::string_view written);

struct wrapped_line {
  std::string_view wrapper;
  std::string_view written;  // with its escapes
};

}  // namespace oklog
