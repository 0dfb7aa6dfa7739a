#include "query/lists/list_column.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "oklog/base/ascii.h"
#include "oklog/base/text.h"
#include "oklog/query/terminal.h"

namespace oklog {
namespace {

constexpr std::string_view list_separators = ",;\t|";

// Unlike the CSV of log lines (field_columns.h), a row may have several lines, and a quote that is
// never closed is an error: it would swallow the rest of the list.
class csv_rows {
 public:
  csv_rows(std::string_view text, char separator, std::size_t line)
      : rest_(text), ends_{separator, '\n'}, line_(line) {}

  // Skips comments and empty lines. False at the end.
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
      cell_.clear();
      const std::string_view unspaced = trim_left(rest_, " ");
      if (unspaced.starts_with('"')) {
        rest_ = unspaced;
        TRY(take_quoted());
      }
      const std::size_t end = std::min(rest_.find_first_of(ends_), rest_.size());
      const bool last = end == rest_.size() || rest_[end] == '\n';
      const std::string_view plain = rest_.substr(0, end);
      cell_ += last ? trim_right(plain, "\r") : plain;
      rest_.remove_prefix(std::min(end + 1, rest_.size()));
      fn(number, cell_);
      if (last) break;
    }
    ++line_;
    return {};
  }

 private:
  result<> take_quoted() {
    for (bool first = true; rest_.starts_with('"'); first = false) {
      const std::size_t close = rest_.find('"', 1);
      if (close == rest_.npos) {
        return fail(errc::invalid, "line " + std::to_string(line_) + ": a quote is never closed");
      }
      if (!first) cell_ += '"';
      cell_ += rest_.substr(1, close - 1);
      rest_.remove_prefix(close + 1);
    }
    line_ += static_cast<std::size_t>(std::ranges::count(cell_, '\n'));
    return {};
  }

  std::string_view rest_;
  std::string ends_;
  std::size_t line_;
  std::string cell_;
};

struct column_place {
  char separator = ',';
  std::size_t number = 0;
};

// The separator that gives the row most cells.
char separator_of_row(std::string_view row) {
  char best = list_separators.front();
  std::size_t most = 0;
  for (const char separator : list_separators) {
    std::size_t cells = 0;
    (void)csv_rows(row, separator, 1).read([&](std::size_t, const std::string&) { ++cells; });
    if (cells > most) best = separator;
    most = std::max(most, cells);
  }
  return best;
}

std::optional<column_place> find_in_header(std::string_view header, const std::string& name) {
  const char separator = separator_of_row(header);
  std::optional<column_place> place;
  (void)csv_rows(header, separator, 1).read([&](std::size_t number, const std::string& cell) {
    if (!place && fold_ascii(trim(cell)) == name) place = column_place{separator, number};
  });
  return place;
}

// Removes what comes before the first row from `text`, and counts its lines in `line`.
result<column_place> take_header(std::string_view& text, const std::string& column,
                                 std::size_t& line) {
  const std::size_t number = parse_number<std::size_t>(column).value_or(0);
  const std::string name = fold_ascii(trim(column));
  std::optional<column_place> in_comment;
  for (; !text.empty(); ++line) {
    const std::string_view from_here = text;
    const std::string_view row = trim(take_until(text, '\n'), " \r");
    const bool names_separator = row.size() == 5 && row.starts_with("sep=");  // Excel's
    if (trim(row).empty() || names_separator) continue;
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
    if (number > 0) return column_place{separator_of_row(row), number - 1};
    if (in_comment) return *in_comment;
    return fail(errc::invalid, "there is no column \"" + excerpt(column, 60) +
                                   "\"; the first row is: " + excerpt(row));
  }
  return column_place();
}

}  // namespace

result<> read_list_column(std::string_view text, const std::string& column,
                          const list_cell_taker& take) {
  std::size_t line = 1;
  TRY_LET(const column_place place, take_header(text, column, line));
  csv_rows rows(text, place.separator, line);
  std::string wanted;
  while (rows.find_row()) {
    line = rows.line();
    wanted.clear();
    TRY(rows.read([&](std::size_t number, const std::string& cell) {
      if (number == place.number) wanted = cell;
    }));
    // A cell with several lines has an entry in each.
    for (const std::string_view part : split(wanted, '\n')) {
      TRY(take(trim_right(part, "\r"), line));
    }
  }
  return {};
}

}  // namespace oklog
