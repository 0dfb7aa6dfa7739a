#include "oklog/query/search.h"
#include "query/search/syntax.h"

namespace oklog {

std::string search_text(const search_term& search) {
  const char* const between = search.kind == term_kind::any ? " OR " : " ";
  std::string text;
  for (const search_term& child : search.children) {
    text.append(text.empty() ? "" : between).append(term_text(child));
  }
  return text;
}

std::string term_text(const search_term& term) {
  if (term.is_group()) return (term.negated ? "-(" : "(") + search_text(term) + ")";
  if (!term.negated) return term.spelled;
  if (!term.spelled_negated.empty()) return term.spelled_negated;
  const grammar::cursor start{term.spelled};
  if (start.at_letter() || start.at_quote() || start.sees("(") || start.sees("/")) {
    return "-" + term.spelled;
  }
  if (term.kind == term_kind::text) return "-" + grammar::in_search_quotes(term.values.front());
  return "-(" + term.spelled + ")";
}

search_term inverted(search_term term) {
  term.negated = !term.negated;
  return term;
}

}  // namespace oklog
