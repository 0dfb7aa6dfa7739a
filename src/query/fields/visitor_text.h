// Finds the parts of a web server's access line that a visitor controls, so that they cannot set
// the request's fields or level. field_heads.cc defines visitor_texts() next to the line's parser.
#pragma once

#include <algorithm>
#include <string_view>
#include <vector>

#include "oklog/query/fields.h"
#include "oklog/query/reading/earlier_rules.h"

namespace oklog {

// Returns the user name and the quoted values in order, or nothing if this is not an access line.
std::vector<std::string_view> visitor_texts(std::string_view line);

// Returns true for `level` and the positional fields of access logs. Other fields cannot be
// protected, because the summaries and erasures of earlier versions still count as valid for them.
inline bool is_protected_field(std::string_view name) {
  return oldest_rules_for(name) >= 7;
}

// Returns true if `position` points into a visitor's text and the current rules apply.
inline bool is_visitor_text(std::string_view line, const char* position) {
  const auto contains = [position](std::string_view part) {
    return position >= part.data() && position < part.data() + part.size();
  };
  return std::ranges::any_of(visitor_texts(line), contains) && added_formats::uses_version_7();
}

}  // namespace oklog
