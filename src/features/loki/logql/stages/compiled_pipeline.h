// Defines the internal representation of a compiled pipeline.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "features/loki/logql/stages/step.h"
#include "features/loki/logql/stages/value_matcher.h"

namespace oklog::logql {

struct pipeline::steps {
  std::vector<value_matcher> selector;
  std::vector<step_ptr> leading_filters;  // These run before the line's labels are prepared.
  std::vector<step_ptr> rest;
  needed_labels needed;
  std::optional<std::vector<std::string>> shown;  // Sorted labels to return, or nullopt for all.
  bool expects_parser_errors = false;
  std::int64_t now_ns = 0;
  format_choice formats;
};

}  // namespace oklog::logql
