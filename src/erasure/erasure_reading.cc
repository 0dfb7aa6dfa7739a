#include "oklog/erasure/erasure_reading.h"

#include <algorithm>

#include "oklog/base/find_bytes.h"
#include "oklog/base/utf8.h"
#include "oklog/erasure/erasure_question.h"
#include "oklog/query/formats/definitions.h"
#include "oklog/query/label_rules.h"
#include "oklog/query/other_reading.h"
#include "oklog/query/shape.h"
#include "oklog/query/spellings.h"

namespace oklog {
namespace {

// The parser version is stored in `format`, because older versions reject an unknown value there.
constexpr std::string_view reading_parameter = "format";

// Names the oldest version with the same result, so that an upgrade stops only affected erasures.
parameters::value_type own_reading_mark(const parameters& question) {
  parameters conditions;
  for (const auto& p : question) {
    if (p.first == "where" || p.first == "search" || p.first == "extract" || is_label_rules_mark(p))
      conditions.push_back(p);
  }
  const auto q = erasure_query(conditions, ulid_min, ulid_max);
  const bool has_formats = !definitions_in(question).empty();
  const std::uint32_t rules = q && !has_formats ? oldest_rules_for(*q) : field_rules;
  // The suffix stops the erasure on a node that would ignore the definitions (rule E21).
  std::string suffix = has_formats ? ".formats" : "";
  // The same applies to a node that would ignore the version of the label rules (rule K76).
  if (std::ranges::any_of(question, is_label_rules_mark)) suffix += ".labels";
  return {std::string(reading_parameter),
          "reading-" + std::to_string(rules) + "." + std::to_string(shape_rules) + suffix};
}

bool is_reading_mark(const parameters::value_type& p) {
  return p.first == reading_parameter;
}

// Returns true if all versions interpret the condition identically. They do for topics, labels and
// extracted fields, but not for units and IP networks.
bool condition_has_one_reading(const std::string& text, const extraction& extracted) {
  const auto c = field_condition::make(text, false, extracted);
  if (!c) return false;
  const field_name& name = c->name();
  if (name.is_derived() || name.is_level() || name.is_pattern()) return false;
  if (name.name() == "service_name") return false;
  if (name.asks_text() && name.extracted() == nullptr) return false;
  return c->only_value() != nullptr || text.find_first_of("<>/") == text.npos;
}

bool term_has_one_reading(const search_term& term, const extraction& extracted) {
  if (term.kind == term_kind::field_or_text) return false;
  if (term.name.find_first_of("/@") != std::string::npos) return false;  // Formerly plain text.
  const auto condition = [&](const auto& c) { return condition_has_one_reading(c, extracted); };
  const auto child = [&](const search_term& t) { return term_has_one_reading(t, extracted); };
  return std::ranges::all_of(term.conditions, condition) &&
         std::ranges::all_of(term.children, child);
}

bool search_has_one_reading(const std::string& text, const extraction& extracted) {
  if (!all_ascii(text)) return false;  // Parsed terms would not show typographic quotes.
  const auto search = parse_search(text);
  return search && !has_escapable_text(*search) && term_has_one_reading(*search, extracted);
}

bool has_one_reading(const parameters& question) {
  std::vector<std::string> patterns;
  for (const auto& [name, value] : question) {
    if (name == "list") return false;  // Versions differ in how list entries match.
    if (name == definition_parameter || name == label_rules_parameter) return false;
    if (name == "extract") patterns.push_back(value);
  }
  const auto extracted = extraction::make(patterns, false);
  return extracted && std::ranges::all_of(question, [&extracted](const auto& p) {
           if (p.first == "where") return condition_has_one_reading(p.second, *extracted);
           return p.first != "search" || search_has_one_reading(p.second, *extracted);
         });
}

}  // namespace

parameters with_reading_mark(parameters question) {
  if (!has_one_reading(question)) question.push_back(own_reading_mark(question));
  return question;
}

parameters without_reading_mark(parameters question) {
  std::erase_if(question, is_reading_mark);
  return question;
}

bool has_reading_mark(const parameters& question) {
  return std::ranges::any_of(question, is_reading_mark);
}

bool reads_as_previewed(const parameters& question) {
  const auto mark = std::ranges::find_if(question, is_reading_mark);
  return mark == question.end() ? has_one_reading(question) : *mark == own_reading_mark(question);
}

bool is_stopped_by_reading(const erasure& e) {
  if (reads_as_previewed(e.question)) return false;
  if (e.facts.found.takes_late_lines) return true;
  const auto q = erasure_query(e.question, e.facts.from, e.facts.to);
  return !q || !excludes(*q);  // Without a negation, a -once search of the trash is pending.
}

}  // namespace oklog
