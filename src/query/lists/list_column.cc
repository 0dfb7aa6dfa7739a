#include "query/lists/list_column.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "oklog/base/ascii.h"
#include "oklog/base/text.h"
#include "oklog/query/terminal.h"
#include "query/fields/csv_cells.h"

namespace oklog {
namespace {

// An unclosed quote is an error here, because it would swallow the rest of the list.
class csv_rows {
 public:
  csv_rows(std::string_view text, char separator, std::size_t line)
      : rest_(text), ends_{separator, '\n'}, line_(line) {}

  // Skips comments and empty lines. Returns false at the end of the text.
  bool find_row() {
    while (!rest_.empty()) {
      const std::string_view first = trim(rest_.substr(0, rest_.find('\n')));
      if (!first.empty() && first.front() != '#') return true;
      (void)take_until(rest_, '\n');
      ++line_;
    }
    return false;
  }
  std::size_t line() const { return line_; }

  // Reads one row, and calls fn(number, cell) for each of its cells.
  template <class Fn>
  result<> read(Fn&& fn) {
    for (std::size_t number = 0;; ++number) {
      const csv_cell cell = take_csv_cell(rest_, ends_);
      if (cell.unclosed) {
        return fail(errc::invalid,
                    "line " + std::to_string(line_) + ": a closing quote is missing");
      }
      line_ += static_cast<std::size_t>(std::ranges::count(cell.quoted, '\n'));
      fn(number, cell.unquoted().append(cell.plain));
      if (cell.last) break;
    }
    ++line_;
    return {};
  }

 private:
  std::string_view rest_;
  std::string ends_;
  std::size_t line_;
};

struct csv_column_spec {
  char separator = ',';
  std::size_t number = 0;
};

std::optional<csv_column_spec> find_in_header(std::string_view header, const std::string& name) {
  const char separator = csv_separator_of(header);
  std::optional<csv_column_spec> place;
  (void)csv_rows(header, separator, 1).read([&](std::size_t number, const std::string& cell) {
    if (!place && fold_ascii(trim(cell)) == name) place = csv_column_spec{separator, number};
  });
  return place;
}

// Consumes everything before the first data row, and adds the number of those lines to `line`.
result<csv_column_spec> take_header(std::string_view& text, const std::string& column,
                                    std::size_t& line) {
  const std::size_t number = parse_number<std::size_t>(column).value_or(0);
  const std::string name = fold_ascii(trim(column));
  std::optional<csv_column_spec> in_comment;
  for (; !text.empty(); ++line) {
    const std::string_view from_here = text;
    const std::string_view row = trim(take_until(text, '\n'), " \r");
    if (trim(row).empty() || names_csv_separator(row)) continue;
    if (row.front() == '#') {
      if (const auto place = find_in_header(row.substr(1), name)) in_comment = place;
      continue;
    }
    const auto place = number > 0 ? std::nullopt : find_in_header(row, name);
    if (place) {
      ++line;
      return *place;
    }
    text = from_here;
    if (number > 0) return csv_column_spec{csv_separator_of(row), number - 1};
    if (in_comment) return *in_comment;
    return fail(errc::invalid, "there is no column \"" + excerpt(column, 60) +
                                   "\"; the first row is: " + excerpt(row));
  }
  return csv_column_spec();
}

}  // namespace

result<> read_list_column(std::string_view text, const std::string& column,
                          const list_cell_taker& take) {
  std::size_t line = 1;
  TRY_LET(const csv_column_spec place, take_header(text, column, line));
  csv_rows rows(text, place.separator, line);
  std::string wanted;
  while (rows.find_row()) {
    line = rows.line();
    wanted.clear();
    TRY(rows.read([&](std::size_t number, const std::string& cell) {
      if (number == place.number) wanted = cell;
    }));
    // If a cell has several lines, each line is a separate entry.
    for (const std::string_view part : split(wanted, '\n')) {
      TRY(take(trim_right(part, "\r"), line));
    }
  }
  return {};
}

}  // namespace oklog
