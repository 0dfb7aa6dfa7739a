// What somebody may have meant by a search that finds nothing.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "oklog/query/search.h"

namespace oklog::grammar {

struct offer {
  std::string_view code;
  std::string text;  // canonical
  // Only for the code `time`, whose text is empty: "from" or "to", and a date such as 2026-12-20.
  std::string_view bound = {};
  std::string day = {};
};

// Replacements for one term.
std::vector<offer> offers_for(const search_term& term);
// Replacements for the whole search, which was parsed from `typed`.
std::vector<offer> offers_for_search(const search_term& search, std::string_view typed);

}  // namespace oklog::grammar
