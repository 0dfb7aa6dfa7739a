#include "oklog/query/other_reading.h"

#include <algorithm>
#include <cctype>

#include "oklog/query/label_rules.h"
#include "oklog/query/search_filter.h"
#include "oklog/record/pushed_labels.h"
#include "query/search/syntax.h"

namespace oklog {
namespace {

// The functions below return search strings. An empty search matches every line.
using wide_searches = std::vector<std::string>;

std::string in_one_group(const wide_searches& searches, std::string_view between) {
  std::string text;
  for (const std::string& one : searches) {
    if (!one.empty()) text.append(text.empty() ? "(" : between).append(one);
  }
  return text.empty() ? text : text + ")";
}

std::string search_for_any(const wide_searches& searches) {
  return std::ranges::count(searches, "") > 0 ? "" : in_one_group(searches, " OR ");
}

// Searches for the longest run of ASCII letters and digits, because loggers never escape them.
std::string search_for_run(const std::vector<std::string>& texts) {
  std::string longest;
  for (const std::string& text : texts) {
    std::string run;
    for (const char c : text) {
      run.push_back(c);
      if (std::isalnum(static_cast<unsigned char>(c)) == 0) run.clear();
      if (run.size() > longest.size()) longest = run;
    }
  }
  return longest.empty() ? longest : grammar::in_search_quotes(longest);
}

bool is_read_alike(const field_condition& c) {
  return !c.name().asks_text() && !c.compares() && !may_be_inferred_service(c.name());
}

std::string wider_condition(const field_condition& c) {
  if (c.negated() || c.only_value() == nullptr) return "";
  wide_searches any;
  if (may_be_inferred_service(c.name())) {
    if (c.name().is_service() && !c.name().is_service_alias()) return "";
    const std::string value = "=" + grammar::in_search_quotes(*c.only_value());
    any = {std::string(derived_scope).append(service_name_label) + value,
           std::string("label.").append(inferred_service_label) + value};
    if (c.name().is_derived()) return search_for_any(any);
  }
  const std::string label = grammar::spell_name("label." + c.name().name()) + "=" +
                            grammar::in_search_quotes(*c.only_value());
  any.insert(any.end(), {label, search_for_run(c.words())});
  // A format's value, such as a duration with its unit, need not appear in the line.
  for (const std::string_view label_name : format_labels) {
    if (c.name().may_have_format()) any.push_back("label." + std::string(label_name) + "=*");
  }
  return search_for_any(any);
}

std::string wider_term(const search_term& term, const query& q) {
  if (term.negated) return "";
  if (term.kind == term_kind::regex) return term_text(term);
  if (term.kind == term_kind::text || term.kind == term_kind::wildcard) {
    return search_for_run(term.texts.front());
  }
  wide_searches parts;
  for (const search_term& child : term.children) parts.push_back(wider_term(child, q));
  for (const std::string& text : term.conditions) {
    const auto c = field_condition::make(text, q.ignore_case, q.extracted);
    parts.push_back(c ? wider_condition(*c) : "");
  }
  for (const text_parts& texts : term.texts) parts.push_back(search_for_run(texts));
  const bool all = term.kind == term_kind::all || term.kind == term_kind::condition;
  return all ? in_one_group(parts, " ") : search_for_any(parts);
}

result<> narrow_by(const std::string& text, query& wide) {
  TRY_LET(const search_term search, parse_search(text));
  TRY_LET(auto filter, search_filter::make(search, {.ignore_case = wide.ignore_case}));
  return wide.where.set_search(std::move(filter));
}

}  // namespace

bool may_be_inferred_service(const field_name& name) {
  return name.is_service() || (name.is_derived() && name.name() == service_name_label);
}

bool depends_on_reading(const query& q) {
  for (std::size_t i = 0; i < q.where.size(); ++i) {
    if (!is_read_alike(q.where[i])) return true;
  }
  return q.list || q.where.search() != nullptr;
}

std::uint32_t oldest_rules_for(const query& q) {
  std::uint32_t oldest = oldest_rules_for("");
  const auto add = [&oldest](const field_condition* c) {
    if (c != nullptr && may_be_inferred_service(c->name()))
      oldest = std::max(oldest, inferred_service_rules);
    // Since version 6, a pattern also selects the entries that have its message on a later line.
    if (c != nullptr && c->name().is_pattern()) oldest = std::max(oldest, 6U);
    if (c == nullptr || !c->name().asks_text()) return;
    if (c->name().is_pattern() || c->name().extracted() != nullptr) return;
    oldest = std::max(oldest, oldest_rules_for(c->name().name()));
  };
  for (std::size_t i = 0; i < q.where.size(); ++i) add(&q.where[i]);
  const search_filter* const search = q.where.search();
  for (std::size_t i = 0; search != nullptr && i < search->size(); ++i) add(search->condition(i));
  return oldest;
}

bool reads_differently(const answer_summary& said, const query& q) {
  if (said.label_rules != current_label_rules && needs_label_rules(q)) return true;
  return said.field_rules != field_rules && depends_on_reading(q);
}

result<query> for_any_reading(const query& q) {
  std::vector<std::string> kept;
  wide_searches searches;
  for (std::size_t i = 0; i < q.where.size(); ++i) {
    if (is_read_alike(q.where[i])) {
      kept.push_back(q.where[i].text());
    } else {
      searches.push_back(wider_condition(q.where[i]));
    }
  }
  if (q.where.search() != nullptr) {
    TRY_LET(const search_term search, parse_search(q.where.search()->text()));
    searches.push_back(wider_term(search, q));
  }
  query wide = q;
  wide.labels = q.needs_labels();
  wide.limit = no_limit;
  wide.list = nullptr;
  wide.format_name.clear();
  TRY_LET(wide.where, where_clause::make(kept, q.ignore_case, q.extracted));
  // If the search exceeds the limits, it is omitted, which only makes the query broader.
  const std::string text = in_one_group(searches, " ");
  if (!text.empty()) (void)narrow_by(text, wide);
  return wide;
}

}  // namespace oklog
