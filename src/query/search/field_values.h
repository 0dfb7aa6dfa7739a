// What follows the operator of a condition: `500`, `web*`, `"Ann Lee"`, `500,502`, `(500 OR 502)`.
#pragma once

#include <string>
#include <vector>

#include "oklog/query/search.h"
#include "query/search/syntax.h"

namespace oklog::grammar {

struct typed_value {
  std::string text;  // without its quotes
  bool wildcard = false;

  text_parts parts() const { return wildcard ? split_at_stars(text) : text_parts{text}; }
  bool is_anything() const { return wildcard && text.find_first_not_of('*') == text.npos; }
};

struct typed_values {
  std::vector<typed_value> any;  // not empty, unless there is a note
  term_note note = term_note::none;
  bool bracketed = false;
  bool balanced = true;  // as cursor::word
};

// One value, in which commas and stars are themselves.
typed_values take_one_value(cursor& in);
// One or more.
typed_values take_values(cursor& in);

}  // namespace oklog::grammar
