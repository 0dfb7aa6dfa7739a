// The characters of a search: spaces, names, quotes and words, and how to write them again.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "oklog/query/pattern_list.h"
#include "oklog/query/search.h"

namespace oklog::grammar {

inline constexpr std::string_view wide_colon = "：";

// A position in a search. Within a group, a closing bracket ends a word.
struct cursor {
  std::string_view text;
  std::size_t at = 0;
  bool in_group = false;

  std::string_view rest() const { return text.substr(at); }
  std::string_view since(std::size_t begin) const { return text.substr(begin, at - begin); }
  bool at_end() const { return at == text.size(); }
  bool sees(std::string_view prefix) const { return rest().starts_with(prefix); }
  bool take(std::string_view prefix);
  bool skip_spaces();  // whether there were any
  bool at_boundary() const;
  bool at_quote() const;
  bool at_letter() const;  // of any alphabet, or `_`
  // AND, OR or NOT as a word of its own; otherwise empty.
  std::string_view keyword() const;

  // Letters, digits and `_ . -`, but no `-` at the end. Empty if there is none.
  std::string_view take_name();

  struct quoted_text {
    std::string text;
    bool closed;  // if not, it runs to the end
  };
  // REQUIRES: at_quote().
  quoted_text take_quoted();

  struct word {
    std::string_view text;
    bool balanced;  // each of its brackets and quotes has a partner
  };
  // Up to a boundary. What stands in brackets or quotes stays together.
  word take_word(bool stop_at_comma = false);
};

bool contains_any(std::string_view text, std::string_view characters);
text_parts split_at_stars(std::string_view word);

std::string in_search_quotes(std::string_view text);
// In quotes, unless it has only letters, digits, harmless signs and those of `also_plain`.
std::string spell(std::string_view text, std::string_view also_plain = "");
std::string spell_name(std::string_view name);

search_term text_term(std::string_view text, term_note note = term_note::none);

// A regex that finds the parts in their order. With `any_case` it does so as simple_case does.
std::string regex_of_parts(const text_parts& parts, bool any_case);

}  // namespace oklog::grammar
