// The cells of CSV, in logs and in lists. They are separated by commas, semicolons, tabs or bars,
// and may be quoted, also over several lines.
#pragma once

#include <string>
#include <string_view>

namespace oklog {

struct csv_cell {
  std::string_view quoted;  // between its quotes, where quotes are doubled
  std::string_view plain;   // after them; all of it if it has none
  bool has_quotes = false;
  bool unclosed = false;  // the quote took the rest of the text
  bool last = false;      // of its row

  std::string unquoted() const;  // `quoted`, with each of its quotes once
};

// Removes a cell, and the byte that ends it, from `rest`. `ends` is the separator, followed by a
// line feed if the text has several rows.
csv_cell take_csv_cell(std::string_view& rest, std::string_view ends);

// The separator that gives the row most cells.
char csv_separator_of(std::string_view row);

// Whether it is the line `sep=,` that Excel reads before the header.
bool names_csv_separator(std::string_view line);

}  // namespace oklog
