// Checks a log format against the sample entries in its YAML.
#pragma once

#include <span>
#include <string>

#include "oklog/base/error_cause.h"
#include "oklog/query/yaml/yaml.h"
#include "query/formats/format_rules.h"

namespace oklog {

inline error format_mistake(const yaml_node& node, const std::string& message) {
  return invalid_line(node.line, message);
}

// A single value stands for a list with one item.
inline std::span<const yaml_node> format_items(const yaml_node& value) {
  if (value.is_list()) return value.items;
  return {&value, value && !value.is_null() ? std::size_t{1} : 0};
}

result<> check_format_samples(const log_format& format, const format_rules& rules,
                              const yaml_node& document);

}  // namespace oklog
