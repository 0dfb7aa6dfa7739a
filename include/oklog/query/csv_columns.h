// The header of a CSV file names the fields of its other lines, and so does the line `#Fields` of
// IIS, CloudFront or Zeek. The reader of the file stores that line in a label of the stream,
// because the other lines do not repeat it.
#pragma once

#include <string>
#include <string_view>

#include "oklog/record/labels.h"

namespace oklog {

inline constexpr std::string_view columns_label = "columns";
// A header is looked for in this much of a file.
inline constexpr std::size_t header_search_bytes = std::size_t{8} * 1024;

// The value of that label for a file that begins with `text`; empty if it has no header. CSV is
// known by its name: "web.csv", "web.csv.1", "web.TSV.gz".
std::string csv_columns(std::string_view path, std::string_view text);
// Whether the text has only comments and empty lines, so that a header may still come.
bool may_precede_header(std::string_view text);
// Whether the text begins with a line `#Fields`. A file may have several.
bool is_fields_line(std::string_view text);
// Where the next such line begins after `from`; npos if there is none.
std::size_t next_fields_line(std::string_view text, std::size_t from = 0);

// Whether the stream's columns can give a line that field.
bool has_column(const label_set& labels, std::string_view name);

}  // namespace oklog
