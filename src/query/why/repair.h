// What may be wrong with a search, and how to write it instead.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "oklog/query/no_match.h"
#include "oklog/query/search.h"

namespace oklog::no_match {

enum class likelihood : std::uint8_t {
  guess,     // it would fit most questions
  probable,  // worth a probe, and told if that finds something
  certain,   // told in any case
};

struct repair {
  std::vector<no_match_reason> reasons;
  std::string text;  // replaces the term or search; empty if there is no offer
  likelihood is = likelihood::probable;
};
using repairs = std::vector<repair>;  // the best first
using some_lines = std::span<const probed_line>;

// REQUIRES: answer.cc has a sentence for the code.
no_match_reason reason(std::string_view code, parameters values = {});
no_match_reason read_as_text(std::string_view text);

// From the spelling alone (habits.cc).

// A whole search without those habits of other query languages that are at least so likely.
repair without_habits(const std::string& search, likelihood least);
// For a text, a wildcard or a regex. `literal`: it was given as `q` or `and`.
repairs repairs_of_text(const search_term& term, bool literal);
repairs repairs_of_value(const search_term& condition);
// The term that says what a `where` says.
std::string term_of_condition(const condition_text& condition);
// The values of a condition, with commas.
std::string value_list(const search_term& condition);

// From what lines have (field_repairs.cc).

// `lines` have the field, but none meets the condition.
repairs repairs_of_field(const search_term& condition, some_lines lines);
// No line is known to have the field, as `missing` says. `lines` are any.
repairs repairs_of_name(const search_term& condition, const no_match_reason& missing,
                        some_lines lines, const std::vector<std::string>& label_names);
// The word is the topic of the line, or the value of one of its labels.
repairs repairs_by_label(const std::string& word, const probed_line& line);

}  // namespace oklog::no_match
