// Identifies the common mistakes in a query, so that a client can describe them in its own words.
#pragma once

#include <string>
#include <utility>

#include "oklog/base/error_cause.h"

namespace oklog {

// Its value "problem" names the mistake. docs/reference/protocol.md lists the problems.
inline constexpr const char* invalid_query_cause = "invalid_query";

inline error with_query_problem(error e, std::string problem,
                                decltype(error_cause::values) values = {}) {
  values["problem"] = std::move(problem);
  return with_cause(std::move(e), {invalid_query_cause, std::move(values)});
}

}  // namespace oklog
