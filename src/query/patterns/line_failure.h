// The error that a line reports, either in a field such as `error` or in a stack trace.
#pragma once

#include <string_view>

#include "oklog/query/field_texts.h"
#include "oklog/query/json_object.h"
#include "oklog/query/shape.h"

namespace oklog {

struct line_failure {
  struct part {
    std::string_view type;  // Set only if the type has its own field.
    std::string_view text;
    bool empty() const { return type.empty() && text.empty(); }
  };
  part error;
  part root_cause;
  bool empty() const { return error.empty() && root_cause.empty(); }
};

// The results point into the line, or into `texts`.
line_failure failure_in_members(const json_object& json, field_texts& texts);
line_failure failure_in_pairs(std::string_view text, field_texts& texts);
// Looks for an error in the lines after the first line of the message.
line_failure failure_below(std::string_view message);

}  // namespace oklog
