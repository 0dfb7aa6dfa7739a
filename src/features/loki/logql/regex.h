// Regular expressions of queries: in Go's syntax, and within the limits of query/matcher.h.
#pragma once

#include <re2/re2.h>

#include <memory>
#include <string_view>

#include "oklog/base/result.h"

namespace oklog::logql {

using regex_ptr = std::shared_ptr<const re2::RE2>;

// Error: invalid, such as "error parsing regexp: missing closing ): `(`".
result<regex_ptr> compile_regex(std::string_view pattern);
// For labels: it matches only whole values, and `.` matches a line feed too.
result<regex_ptr> compile_label_regex(std::string_view pattern);

}  // namespace oklog::logql
