#include "query/fields/csv_cells.h"

#include <algorithm>

#include "oklog/base/text.h"

namespace oklog {

std::string csv_cell::unquoted() const {
  std::string text;
  for (std::size_t i = 0; i < quoted.size(); i += quoted[i] == '"' ? 2 : 1) text += quoted[i];
  return text;
}

csv_cell take_csv_cell(std::string_view& rest, std::string_view ends) {
  csv_cell cell;
  const std::string_view unspaced = trim_left(rest, " ");
  cell.has_quotes = unspaced.starts_with('"');
  if (cell.has_quotes) {
    rest = unspaced.substr(1);
    std::size_t close = rest.find('"');
    while (close != rest.npos && rest.substr(close + 1).starts_with('"')) {
      close = rest.find('"', close + 2);
    }
    cell.unclosed = close == rest.npos;
    cell.quoted = rest.substr(0, close);
    rest.remove_prefix(cell.unclosed ? rest.size() : close + 1);
  } else if (ends.front() == ' ') {
    rest = unspaced;
  }
  const std::size_t end = ends.size() == 1 ? rest.find(ends.front()) : rest.find_first_of(ends);
  cell.last = end == rest.npos || rest[end] == '\n';
  cell.plain = cell.last ? trim_right(rest.substr(0, end), "\r") : rest.substr(0, end);
  rest.remove_prefix(end == rest.npos ? rest.size() : end + 1);
  return cell;
}

char csv_separator_of(std::string_view row) {
  return std::ranges::max(std::string_view(",;\t|"), {}, [row](char separator) {
    std::size_t cells = 1;
    for (std::string_view rest = row; !take_csv_cell(rest, {&separator, 1}).last;) ++cells;
    return cells;
  });
}

bool names_csv_separator(std::string_view line) {
  line = trim(line, "\"");
  return line.size() == 5 && line.starts_with("sep=");
}

}  // namespace oklog
