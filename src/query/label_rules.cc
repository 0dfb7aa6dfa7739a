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

bool depends_on_label_rules(const query& q, const std::string& by, std::string_view calc) {
  if (std::ranges::any_of(q.where.fields(), &field_name::depends_on_label_rules)) return true;
  const auto counted =
      count_question::make(by.empty() ? std::vector<std::string>() : std::vector{by}, q.extracted,
                           calc.empty() ? std::nullopt : std::optional(calc));
  return counted && counted->fields &&
         std::ranges::any_of(counted->fields->asked(), &field_name::depends_on_label_rules);
}

bool needs_label_rules(const query& q) {
  return q.extracted.label_rules() > first_label_rules && depends_on_label_rules(q);
}

}  // namespace oklog
