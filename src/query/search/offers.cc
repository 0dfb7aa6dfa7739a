#include "query/search/offers.h"

#include <algorithm>
#include <array>

#include "oklog/base/ascii.h"
#include "oklog/base/text.h"
#include "oklog/base/time.h"
#include "oklog/query/level.h"
#include "query/search/logql.h"
#include "query/search/syntax.h"

namespace oklog::grammar {
namespace {

// Maps the label and field names of other products to oklog's names.
constexpr std::array<std::pair<std::string_view, std::string_view>, 8> foreign_names{{
    {"site", "host"},
    {"hostname", "host"},
    {"host.name", "host"},
    {"program", "app"},
    {"severity", "level"},
    {"priority", "level"},
    {"log.level", "level"},
    {"status", "level"},
}};

// Adds the suggestion in canonical form, but only if it parses cleanly.
void add_offer(std::vector<offer>& out, std::string_view code, const std::string& text,
               bool negated = false) {
  const auto search = parse_search_leniently(text);
  if (!search || search->children.empty() || find_noted(*search) != nullptr) return;
  out.push_back(
      {code, negated ? term_text(inverted(search->children.front())) : search_text(*search)});
}

void offer_other_name(const search_term& term, std::vector<offer>& out) {
  const auto* const known = std::ranges::find_if(
      foreign_names, [&term](const auto& names) { return names.first == term.name; });
  if (known == foreign_names.end() || (term.op != ":" && term.op != "=")) return;
  std::string list;
  for (const std::string& value : term.values) {
    if (known->second == "level" && level_of_word(value) == line_level::none) return;
    list.append(",").append(spell(value, "*"));
  }
  add_offer(out, "other_name", std::string(known->second) + "=" + list.substr(1), term.negated);
}

void offer_time(const search_term& term, std::vector<offer>& out) {
  if (term.op != ":" || term.negated || (term.name != "after" && term.name != "before")) return;
  std::string day = term.values.front();
  std::ranges::replace(day, '/', '-');
  if (parse_rfc3339(day + "T00:00:00Z")) {
    out.push_back({"time", "", term.name == "after" ? "from" : "to", day});
  }
}

// Levels are skipped because they are always case-insensitive.
void offer_any_case(const search_term& term, std::vector<offer>& out) {
  const auto has_case = [](const std::string& value) {
    return std::ranges::any_of(value, [](char c) { return is_letter(c) || (c & 0x80) != 0; }) &&
           !value.starts_with("(?i)");
  };
  if (term.name == "level" || std::ranges::none_of(term.values, has_case)) return;
  if (term.kind == term_kind::regex) {
    add_offer(out, "any_case", "/(?i)" + term.values.front() + "/", term.negated);
  }
  if (term.op != "=" && term.op != ":" && term.op != "~") return;
  std::string regex = term.values.front();
  if (term.op != "~") {
    const std::string& condition = term.conditions.front();
    const bool plain = condition.ends_with("=" + regex);
    regex = plain ? "^" + escape_regex(regex) + "$" : condition.substr(condition.find("~^") + 1);
  }
  add_offer(out, "any_case", spell_name(term.name) + "~" + in_search_quotes("(?i)" + regex),
            term.negated);
}

void capitalise_operators(const search_term& term, std::string& typed) {
  for (const search_term& child : term.children) capitalise_operators(child, typed);
  if (term.kind != term_kind::text) return;
  const std::string word = fold_ascii(typed.substr(term.begin, term.end - term.begin));
  for (const std::string_view keyword : {"AND", "OR", "NOT"}) {
    if (word == fold_ascii(keyword)) typed.replace(term.begin, word.size(), keyword);
  }
}

}  // namespace

std::vector<offer> offers_for(const search_term& term) {
  std::vector<offer> out;
  if (term.note == term_note::logql) {
    add_offer(out, "logql", search_of_logql(term.values.front()).value_or(""));
  }
  offer_other_name(term, out);
  offer_time(term, out);
  if (term.kind == term_kind::condition && term.op == "=" && !term.negated) {
    add_offer(out, "as_text", in_search_quotes(term.spelled));
  }
  offer_any_case(term, out);
  return out;
}

std::vector<offer> offers_for_search(const search_term& search, std::string_view typed) {
  std::vector<offer> out;
  std::string capitals(typed);
  capitalise_operators(search, capitals);
  if (capitals != typed) add_offer(out, "capitals", capitals);
  return out;
}

}  // namespace oklog::grammar
