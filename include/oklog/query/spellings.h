// The ways in which loggers write a text, and which searches they concern. Pure.
#pragma once

#include <string>

#include "oklog/query/search.h"

namespace oklog {

// Whether a text of the search has a character that loggers escape. Only then can its words,
// phrases and wildcards match other lines than their bytes do.
bool has_escapable_text(const search_term& search);

struct spelling_options {
  bool any_case = false;
  bool encoded = false;  // also %40, \xC3\xAB, and + for a space
};
// Matches the parts, with each character as it is or escaped. It needs no flags.
std::string regex_of_spellings(const text_parts& parts, const spelling_options& options);

}  // namespace oklog
