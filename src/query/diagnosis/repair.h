// Describes a possible mistake in a search and how to correct it.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "oklog/query/no_match.h"
#include "oklog/query/search.h"

namespace oklog::no_match {

enum class likelihood : std::uint8_t {
  guess,     // The correction is speculative, because it fits most queries.
  probable,  // The correction is reported only if a probe finds matches.
  certain,   // The correction is always reported.
};

struct repair {
  std::vector<no_match_reason> reasons;
  std::string text;  // Replaces the term or search. Empty if there is no suggestion.
  likelihood is = likelihood::probable;
};
using repairs = std::vector<repair>;  // The best correction comes first.
using some_lines = std::span<const probed_line>;

// REQUIRES: answer.cc has a message for the code.
no_match_reason reason(std::string_view code, parameters values = {});
no_match_reason read_as_text(std::string_view text);

// The following functions look only at the text of the search (habits.cc).

// Translates syntax from other query languages, using rules with a likelihood of at least `least`.
repair without_habits(const std::string& search, likelihood least);
// Corrects a text, wildcard or regex term. `literal` is true if it was given as `q` or `and`.
repairs repairs_of_text(const search_term& term, bool literal);
repairs repairs_of_value(const search_term& condition);
// Returns the search term that is equivalent to a `where` condition.
std::string term_of_condition(const condition_text& condition);
// Returns the values of a condition, separated by commas.
std::string value_list(const search_term& condition);

// Returns a regex that matches the text in any case, with or without escapes or percent-encoding.
std::string regex_of_any_spelling(const std::string& text);
// Returns the first part of the text that matches the regex, or "" if none does.
std::string first_match(const std::string& regex, const std::string& text);

inline constexpr std::size_t misspelt_bytes_max = 64;
// Returns true if the texts differ by at most one typo, or by two if both are long.
bool is_misspelt(std::string_view a, std::string_view b);

// The following functions look at the contents of sample lines (field_repairs.cc).

// Use this if `lines` have the field, but none of them meets the condition.
repairs repairs_of_field(const search_term& condition, some_lines lines);
// Use this if no line is known to have the field, for the reason `missing`. `lines` is any sample.
repairs repairs_of_name(const search_term& condition, const no_match_reason& missing,
                        some_lines lines, const std::vector<std::string>& label_names);
// Returns up to three names of fields and labels in `lines` that most resemble `typed`.
std::vector<std::string> similar_names(const std::string& typed, some_lines lines);
// Suggests a condition if the word is the line's topic or the value of one of its labels.
repairs repairs_by_label(const std::string& word, const probed_line& line);

}  // namespace oklog::no_match
