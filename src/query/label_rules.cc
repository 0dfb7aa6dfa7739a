#include "oklog/query/label_rules.h"

#include <algorithm>

#include "oklog/query/grouping.h"

namespace oklog {

parameters::value_type label_rules_mark(std::uint32_t version) {
  return {std::string(label_rules_parameter), std::to_string(version)};
}

bool is_label_rules_mark(const parameters::value_type& parameter) {
  return parameter.first == label_rules_parameter;
}

std::vector<field_name> fields_read_by(const query& q, const std::string& by,
                                       std::string_view calc) {
  std::vector<field_name> names;
  for (const field_name* name : q.where.fields()) names.push_back(*name);
  const auto counted =
      count_question::make(by.empty() ? std::vector<std::string>() : std::vector{by}, q.extracted,
                           calc.empty() ? std::nullopt : std::optional(calc));
  if (!counted || !counted->fields) return names;
  for (const field_name& name : counted->fields->asked()) names.push_back(name);
  return names;
}

bool depends_on_label_rules(const query& q, const std::string& by, std::string_view calc) {
  return std::ranges::any_of(fields_read_by(q, by, calc), &field_name::depends_on_label_rules);
}

bool should_save_label_rules(const query& q, const std::string& by, std::string_view calc) {
  return std::ranges::any_of(fields_read_by(q, by, calc), [](const field_name& name) {
    return name.depends_on_label_rules() || name.depends_on_origin();
  });
}

bool needs_label_rules(const query& q) {
  return q.extracted.label_rules() > first_label_rules && depends_on_label_rules(q);
}

}  // namespace oklog
