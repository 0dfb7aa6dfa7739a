#include <algorithm>
#include <span>

#include "oklog/base/error_cause.h"
#include "oklog/base/text.h"
#include "oklog/base/utf8.h"
#include "oklog/query/search.h"
#include "oklog/query/terminal.h"
#include "query/search/lexer.h"
#include "query/search/logql.h"
#include "query/search/offers.h"
#include "query/search/syntax.h"

namespace oklog {
namespace {

using grammar::token_kind;

constexpr std::size_t groups_deep_max = 18;  // Enough for eight levels of brackets.

void add_child(search_term& group, search_term child) {
  if (group.children.empty()) group.begin = child.begin;
  group.end = child.end;
  if (child.kind != group.kind || child.negated) {
    group.children.push_back(std::move(child));
    return;
  }
  std::ranges::move(child.children, std::back_inserter(group.children));
}

search_term unwrapped(search_term group) {
  if (group.children.size() == 1) return std::move(group.children.front());
  return group;
}

// OR has lower precedence than AND, which may be omitted. REQUIRES: the tokens form an expression.
class search_parser {
 public:
  explicit search_parser(std::span<grammar::token> tokens) : rest_(tokens) {}

  search_term take_any() {
    search_term any{term_kind::any};
    do {
      add_child(any, take_all());
    } while (take(token_kind::either));
    return unwrapped(std::move(any));
  }

 private:
  search_term take_all() {
    search_term all;
    do {
      take(token_kind::both);
      add_child(all, take_operand());
    } while (!rest_.empty() && !sees(token_kind::either) && !sees(token_kind::close));
    return unwrapped(std::move(all));
  }

  search_term take_operand() {
    const std::size_t begin = rest_.front().term.begin;
    bool negated = false;
    while (take(token_kind::without)) negated = !negated;
    search_term term = take(token_kind::open) ? take_any() : std::move(rest_.front().term);
    term.end = rest_.front().term.end;  // The end of the term or of its closing bracket.
    rest_ = rest_.subspan(1);
    term.begin = begin;
    term.negated = term.negated != negated;
    return term;
  }

  bool sees(token_kind kind) const { return !rest_.empty() && rest_.front().kind == kind; }
  bool take(token_kind kind) {
    if (!sees(kind)) return false;
    rest_ = rest_.subspan(1);
    return true;
  }

  std::span<grammar::token> rest_;
};

std::size_t count_terms(const search_term& term) {
  std::size_t count = term.is_group() ? 0 : 1;
  for (const search_term& child : term.children) count += count_terms(child);
  return count;
}

std::size_t depth_of_groups(const search_term& term) {
  std::size_t deepest = 0;
  for (const search_term& child : term.children) {
    deepest = std::max(deepest, depth_of_groups(child) + 1);
  }
  return deepest;
}

error search_too_long() {
  return fail(errc::invalid,
              "the search is longer than " + std::to_string(search_bytes_max) + " bytes");
}

// The canonical text must also be within the limits, because other nodes have to parse it.
result<> check_limits(const search_term& search) {
  if (count_terms(search) > search_terms_max) return grammar::too_many_terms();
  if (depth_of_groups(search) > groups_deep_max + 1) return grammar::nested_too_deeply();
  if (search_text(search).size() > search_bytes_max) return search_too_long();
  return {};
}

search_term logql_term(std::string_view text) {
  search_term term = grammar::text_term(trim(text), term_note::logql);
  term.begin = text.size() - trim_left(text).size();
  term.end = trim_right(text).size();
  return term;
}

std::string why_not_understood(const search_term& term) {
  switch (term.note) {
    case term_note::open_quote:
      return "the closing quote is missing";
    case term_note::open_bracket:
      return "a bracket or quote is unmatched, or the brackets are empty";
    case term_note::lone_operator:
      return "AND and OR require a term on each side, and NOT requires a term after it";
    case term_note::no_value:
      return "the value is missing";
    case term_note::bad_value:
      return "the value is not valid for this operator (< and > compare numbers, sizes, durations "
             "and levels; << requires a network)";
    case term_note::bad_regex:
      return "this is not a valid regular expression";
    case term_note::braces:
      return "to match any of several words, write (error OR fatal)";
    default: {
      const auto offers = grammar::offers_for(term);
      return "this looks like LogQL, which is not supported here" +
             (offers.empty() ? "" : "; try " + printable(offers.front().text));
    }
  }
}

}  // namespace

result<search_term> parse_search_leniently(std::string_view text) {
  if (text.size() > search_bytes_max) return search_too_long();
  if (!valid_utf8(text)) return fail(errc::invalid, "the search is not valid UTF-8");
  search_term search;
  if (grammar::search_of_logql(text)) {
    add_child(search, logql_term(text));
  } else {
    TRY_LET(std::vector<grammar::token> tokens, grammar::cut_into_tokens(text));
    if (!tokens.empty()) add_child(search, search_parser(tokens).take_any());
  }
  TRY(check_limits(search));
  return search;
}

result<search_term> parse_search(std::string_view text) {
  TRY_LET(search_term search, parse_search_leniently(text));
  const search_term* const noted = find_noted(search);
  if (noted == nullptr) return search;
  const std::string_view typed = text.substr(noted->begin, noted->end - noted->begin);
  const bool quotable = noted->note != term_note::open_quote && noted->note != term_note::logql;
  return fail(errc::invalid, excerpt(typed) + ": " + why_not_understood(*noted) +
                                 (quotable ? "; to search for this text, put it in quotes" : ""));
}

result<search_term> parse_searches(const std::vector<std::string>& texts) {
  search_term all;
  for (const std::string& text : texts) {
    TRY_LET(search_term one, parse_search(text));
    add_child(all, std::move(one));
    TRY(check_limits(all));
  }
  return all;
}

result<bool> parse_exact_case(std::string_view value) {
  if (value == "any" || value == "exact") return value == "exact";
  return at_parameter("case", fail(errc::invalid, excerpt(value) + ": must be any or exact"));
}

const search_term* find_noted(const search_term& term) {
  if (term.note != term_note::none) return &term;
  for (const search_term& child : term.children) {
    if (const search_term* const noted = find_noted(child)) return noted;
  }
  return nullptr;
}

}  // namespace oklog
