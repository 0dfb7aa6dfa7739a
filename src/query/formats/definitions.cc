#include "oklog/query/formats/definitions.h"

#include <algorithm>

namespace oklog {
namespace {

// Tells another node not to add its built-in formats to the definitions.
constexpr std::string_view only_definitions_parameter = "only_definitions";

}  // namespace

std::vector<std::string> definitions_of(std::span<const format_ptr> formats) {
  std::vector<std::string> definitions;
  for (const format_ptr& one : formats) definitions.push_back(one->definition());
  return definitions;
}

std::vector<std::string> definitions_in(const parameters& params) {
  std::vector<std::string> definitions;
  for (const auto& [name, value] : params) {
    if (name == definition_parameter) definitions.push_back(value);
  }
  return definitions;
}

result<std::vector<format_ptr>> parse_definitions(const std::vector<std::string>& definitions) {
  std::vector<format_ptr> formats;
  for (const std::string& definition : definitions) {
    auto parsed = parse_format_definition(definition);
    if (!parsed) return with_context("cannot read the definition of a log format", parsed.error());
    formats.push_back(std::move(*parsed));
  }
  return formats;
}

std::vector<std::string> definitions_used_by(const query& q, std::string_view grouping_field) {
  const format_choice& choice = q.extracted.formats();
  if (choice.is_forced()) {
    return definitions_of({&choice.forced_format(), choice.forced_format() ? 1U : 0U});
  }
  std::vector<const field_name*> names = q.where.fields();
  const field_name grouped(grouping_field, q.extracted);
  if (!grouping_field.empty()) names.push_back(&grouped);
  std::vector<format_ptr> used = choice.known().all();
  std::erase_if(used, [&names](const format_ptr& one) {
    return std::ranges::none_of(names, [&one](const field_name* name) {
      return name->may_have_format() && one->has_field(name->name());
    });
  });
  return definitions_of(used);
}

result<> bind_definitions(query& q, const std::vector<std::string>& definitions) {
  TRY_LET(std::vector<format_ptr> formats, parse_definitions(definitions));
  return bind_formats(q, format_set::only(std::move(formats)));
}

parameters formats_for_peer(const query& q) {
  const format_choice& choice = q.extracted.formats();
  parameters params;
  if (choice.is_forced() || !choice.known().has_builtin()) {
    params.emplace_back(only_definitions_parameter, "1");
  }
  for (std::string& definition :
       choice.is_forced() ? definitions_used_by(q) : definitions_of(choice.known().custom())) {
    params.emplace_back(definition_parameter, std::move(definition));
  }
  return params;
}

result<> bind_peer_formats(query& q, const parameters& params) {
  const std::vector<std::string> definitions = definitions_in(params);
  if (std::ranges::count(params, only_definitions_parameter, &parameters::value_type::first) > 0) {
    return bind_definitions(q, definitions);
  }
  if (definitions.empty()) return {};
  TRY_LET(std::vector<format_ptr> custom, parse_definitions(definitions));
  TRY_LET(const format_set formats, format_set::make(std::move(custom)));
  return bind_formats(q, formats);
}

}  // namespace oklog
