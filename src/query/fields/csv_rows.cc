#include "oklog/query/csv_rows.h"

#include <algorithm>
#include <array>
#include <string>

#include "oklog/base/ascii.h"
#include "oklog/base/text.h"
#include "oklog/base/utf16.h"
#include "query/fields/csv_cells.h"

namespace oklog {
namespace {

struct csv_line {
  std::size_t cells = 0;
  bool ends_in_quotes = false;
  bool is_spaced = false;  // True if a space follows a separator, as it does in prose and SQL.
};

csv_line read_csv_line(std::string_view line, char separator) {
  csv_line out;
  for (;;) {
    out.is_spaced = out.is_spaced || (out.cells > 0 && line.starts_with(' '));
    const csv_cell cell = take_csv_cell(line, {&separator, 1});
    ++out.cells;
    out.ends_in_quotes = cell.unclosed;
    if (cell.last) return out;
  }
}

// Returns the line's first cell with each word replaced by "9" if it has a digit, or else by "a".
std::string first_cell_pattern(std::string_view line, char separator) {
  std::string pattern;
  bool in_word = false;
  for (const char c : trim(take_until(line, separator), "\"\r")) {
    const bool is_letter = is_alphanumeric(c) || static_cast<unsigned char>(c) >= 0x80;
    if (!is_letter || !in_word) pattern += is_letter ? 'a' : c;
    if (is_digit(c)) pattern.back() = '9';
    in_word = is_letter;
  }
  return pattern;
}

// Describes how much the lines after the first line of a possible row look like separate rows.
enum class row_likeness : std::uint8_t {
  none,
  some,     // One of the lines has a cell for every column.
  all,      // There are several lines, and they and the first line have a cell for every column.
  certain,  // One of the lines has a cell for every column, and begins like the first line.
};

row_likeness likeness_to_rows(std::string_view lines, char separator, std::size_t columns) {
  const std::string_view first = without_mark(take_until(lines, '\n'));
  const csv_line opening = read_csv_line(first, separator);
  const std::string pattern = first_cell_pattern(first, separator);
  const std::string_view after_quote = first.substr(first.rfind('"'));
  const auto later_cells = static_cast<std::size_t>(std::ranges::count(after_quote, separator));
  // The first line is a whole row if it lacks nothing but the closing quote.
  const bool is_whole = columns > 0 && opening.cells + later_cells >= columns && later_cells > 0;
  // A timestamp or an ID is distinctive, but any text may begin with a word.
  const bool is_distinctive =
      pattern.find('9') != pattern.npos && (columns > 0 || pattern.size() > 1);
  std::size_t count = 0;
  std::size_t full = 0;
  for (; !lines.empty(); ++count) {
    const std::string_view text = take_until(lines, '\n');
    const csv_line line = read_csv_line(text, separator);
    const bool is_full = columns > 0 ? line.cells == columns : line.cells >= opening.cells;
    if (!is_full || line.cells < 2) continue;
    const bool is_prose = line.is_spaced && !opening.is_spaced;
    if (is_prose) continue;
    ++full;
    if ((is_distinctive || is_whole) && first_cell_pattern(text, separator) == pattern) {
      return row_likeness::certain;
    }
  }
  if (is_whole && full == count && count > 1) return row_likeness::all;
  return full > 0 && columns > 0 ? row_likeness::some : row_likeness::none;
}

// Returns the size of the row at the start of `text`, whose first line ends within quotes. Returns
// 0 if the quote is not closed, and nullopt if that depends on text that has yet to be written.
std::optional<std::size_t> joined_row_size(std::string_view text, char separator,
                                           std::size_t columns, text_end end) {
  constexpr std::size_t unknown_columns_max = 256;
  const std::size_t cells_max = columns > 0 ? columns + 1 : unknown_columns_max;
  const std::array<char, 2> ends{separator, '\n'};
  const std::string_view allowed = text.substr(0, csv_row_bytes_max);
  std::string_view rest = without_mark(allowed);
  std::size_t cells = 0;
  csv_cell cell;
  while (!cell.last) {
    cell = take_csv_cell(rest, {ends.data(), ends.size()});
    const bool has_break = cell.quoted.find('\n') != cell.quoted.npos;
    // If text follows the closing quote, then that quote opens a cell of a later row.
    if (++cells > cells_max || (has_break && !trim(cell.plain, " ").empty())) return 0;
  }
  if (rest.empty() && text.size() > allowed.size()) return 0;
  const std::size_t size = allowed.size() - rest.size();
  const row_likeness likeness = likeness_to_rows(text.substr(0, size), separator, columns);
  if (likeness == row_likeness::certain) return 0;
  if (!cell.unclosed) {
    const bool fits =
        likeness == row_likeness::none || (likeness == row_likeness::some && cells == columns);
    return fits ? size : 0;
  }
  if (end == text_end::closed) return 0;
  if (end == text_end::paused && likeness != row_likeness::none) return 0;
  return std::nullopt;
}

}  // namespace

csv_rows find_csv_rows(std::string_view lines, const csv_layout& layout, text_end end) {
  csv_rows out;
  out.settled = lines.size();
  std::size_t at = 0;
  for (std::size_t quote = lines.find('"'); quote != lines.npos; quote = lines.find('"', at)) {
    const std::size_t begin = lines.rfind('\n', quote) + 1;
    at = std::min(lines.find('\n', quote), lines.size());
    const std::string_view line = without_mark(lines.substr(begin, at - begin));
    const char separator = layout.separator != 0 ? layout.separator : csv_separator_of(line);
    if (line.starts_with("# ") || !read_csv_line(line, separator).ends_in_quotes) continue;
    const auto size = joined_row_size(lines.substr(begin), separator, layout.columns, end);
    if (!size) {
      out.settled = begin;
      break;
    }
    out.has_unclosed = out.has_unclosed || *size == 0;
    if (*size == 0) continue;
    at = begin + *size;
    out.joined.push_back({begin, at});
  }
  return out;
}

}  // namespace oklog
