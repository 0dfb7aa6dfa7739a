#include "query/fields/field_columns.h"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "oklog/base/ascii.h"
#include "oklog/base/utf16.h"
#include "oklog/query/csv_columns.h"
#include "oklog/query/csv_rows.h"
#include "oklog/query/reading/earlier_rules.h"
#include "query/fields/failed_request.h"
#include "query/fields/field_number.h"

namespace oklog {
namespace {

constexpr std::string_view fields_directive = "#Fields:";
// A header that is longer than this may have lost its last columns.
constexpr std::size_t whole_header_bytes_max = label_value_bytes_max - 128;

// Columns of the W3C format are also available under the field names of other access logs.
constexpr std::array<std::pair<std::string_view, std::string_view>, 10> w3c_columns{{
    {"client", "c-ip"},
    {"user", "cs-username"},
    {"method", "cs-method"},
    {"path", "cs-uri-stem"},
    {"url_path", "cs-uri-stem"},
    {"protocol", "cs-version"},
    {"status", "sc-status"},
    {"bytes", "sc-bytes"},
    {"referer", "cs(Referer)"},
    {"agent", "cs(User-Agent)"},
}};

std::string_view without_end(std::string_view line) {
  return trim_right(without_mark(line), " \r\n");
}

char separator_in(std::string_view header) {
  const char separator = csv_separator_of(header);
  return is_fields_line(header) && header.find(separator) == header.npos ? ' ' : separator;
}

std::string_view text_of_cell(const csv_cell& cell) {
  return cell.has_quotes ? cell.quoted : trim(cell.plain, " ");
}

std::vector<std::string> names_in(std::string_view header) {
  const char separator = separator_in(header);
  if (is_fields_line(header)) header = trim(header.substr(fields_directive.size()));
  std::vector<std::string> names;
  while (!header.empty()) {
    const csv_cell cell = take_csv_cell(header, {&separator, 1});
    names.emplace_back(trim(cell.unquoted().append(cell.plain), " "));
  }
  return names;
}

// Returns true if the cells are distinct and look like column names rather than data.
bool is_header(const std::vector<std::string>& names) {
  std::set<std::string_view> all;
  for (const std::string& name : names) {
    const bool is_name = !name.empty() && !is_digit(name[0]) && name[0] != '-' && name[0] != '{';
    if (!is_name || !all.insert(name).second) return false;
  }
  return names.size() > 1;
}

bool is_csv_name(std::string_view path) {
  const std::string name = fold_ascii(path.substr(path.rfind('/') + 1));
  for (const std::string_view ending : {".csv", ".tsv"}) {
    const std::size_t at = name.rfind(ending);
    if (at == name.npos) continue;
    const std::size_t end = at + ending.size();
    if (end == name.size() || name[end] == '.' || name[end] == '-') return true;
  }
  return false;
}

// A line such as `#17,open` is a data row, not a comment.
bool is_csv_comment(std::string_view line) {
  if (!line.starts_with('#')) return names_csv_separator(line);
  return line.starts_with("# ") || line.find(csv_separator_of(line)) == line.npos;
}

// Returns the `#Fields` line if it is among the leading comments, and "" otherwise.
std::string_view fields_line_in(std::string_view text) {
  while (!text.empty()) {
    const std::string_view line = without_end(take_until(text, '\n'));
    if (is_fields_line(line)) return line;
    if (!line.empty() && !line.starts_with('#')) break;
  }
  return {};
}

// A column's name has a space in place of each line break.
std::string on_one_line(std::string_view text) {
  std::string line;
  for (const char c : text) {
    if (c == '\n' && line.ends_with('\r')) line.pop_back();
    line += c == '\n' ? ' ' : c;
  }
  return line;
}

// Returns the text with its first row of several lines on one line, because it may be the header.
std::string with_whole_header(std::string_view text) {
  const csv_rows rows = find_csv_rows(text, {}, text_end::closed);
  if (rows.joined.empty()) return std::string(text);
  const auto [begin, end] = rows.joined.front();
  return std::string(text.substr(0, begin)) + on_one_line(text.substr(begin, end - begin - 1)) +
         std::string(text.substr(end - 1));
}

// Returns the first row or else the comment above it, or "" if neither looks like a header.
std::string_view csv_header_in(std::string_view text) {
  std::string_view comment;
  while (!text.empty()) {
    const std::string_view line = without_end(take_until(text, '\n'));
    if (line.empty() || names_csv_separator(line)) continue;
    const std::vector<std::string> cells = names_in(line);
    if (!is_csv_comment(line) && is_header(cells)) return line;
    if (!line.starts_with('#')) {
      const std::vector<std::string> names = names_in(comment);
      return is_header(names) && names.size() == cells.size() ? comment : std::string_view();
    }
    comment = trim_left(line, "# ");
  }
  return {};
}

}  // namespace

bool is_fields_line(std::string_view text) {
  return text.starts_with(fields_directive) || text.starts_with("#fields\t");
}

std::size_t next_fields_line(std::string_view text, std::size_t from) {
  for (std::size_t at = text.find('#', from + 1); at != text.npos; at = text.find('#', at + 1)) {
    if (text[at - 1] == '\n' && is_fields_line(text.substr(at))) return at;
  }
  return text.npos;
}

bool may_precede_header(std::string_view text) {
  while (!text.empty()) {
    const std::string_view line = without_end(take_until(text, '\n'));
    if (!line.empty() && !line.starts_with('#') && !names_csv_separator(line)) return false;
  }
  return true;
}

std::string csv_columns(std::string_view path, std::string_view text) {
  text = text.substr(0, header_search_bytes);
  std::string_view header = fields_line_in(text);
  const std::string csv = header.empty() && is_csv_name(path) ? with_whole_header(text) : "";
  if (!csv.empty()) header = csv_header_in(csv);
  // Labels have a maximum size, so the columns that do not fit remain unnamed.
  if (header.size() > label_value_bytes_max) {
    header = header.substr(0, header.rfind(separator_in(header), label_value_bytes_max));
  }
  const bool fits = header.size() <= label_value_bytes_max && valid_utf8(header);
  return fits ? std::string(header) : std::string();
}

std::optional<csv_layout> csv_layout_of(std::string_view path, std::string_view header) {
  if (header.empty()) return is_csv_name(path) ? std::optional(csv_layout()) : std::nullopt;
  if (is_fields_line(header)) return std::nullopt;
  const bool is_whole = header.size() <= whole_header_bytes_max;
  return csv_layout{separator_in(header), is_whole ? names_in(header).size() : 0};
}

bool has_column(const label_set& labels, std::string_view name) {
  thread_local field_columns columns;
  return columns.read(&labels) && (columns.has(name) || (name == "level" && columns.has_status()));
}

bool field_columns::read(const label_set* labels) {
  const std::string* const header = labels != nullptr ? labels->find(columns_label) : nullptr;
  if (header == nullptr) return false;
  if (*header == header_) return true;
  header_ = *header;
  separator_ = separator_in(header_);
  from_fields_line_ = is_fields_line(header_);
  names_ = names_in(header_);
  has_status_ = std::ranges::any_of(names_, names_http_status);
  return true;
}

// Returns the column's index, or the number of columns if no column has that name.
std::size_t field_columns::number_of(std::string_view name) const {
  auto column = std::find(names_.begin(), names_.end(), name);
  for (const auto& [usual, own] : w3c_columns) {
    if (column != names_.end() || name != usual) continue;
    if (usual == url_path_field && !added_formats::reads_entries()) break;
    if (usual == url_path_field) added_formats::note_match();
    column = std::find(names_.begin(), column, own);
  }
  return static_cast<std::size_t>(column - names_.begin());
}

bool field_columns::is_heading(std::string_view line) const {
  line = without_end(line);
  if (from_fields_line_ ? line.starts_with('#') : is_csv_comment(line)) return true;
  return std::ranges::all_of(names_, [&](const std::string& name) {
    const std::string_view cell = trim(text_of_cell(take_csv_cell(line, {&separator_, 1})), " ");
    return cell == name || (cell.find('\n') != cell.npos && trim(on_one_line(cell), " ") == name);
  });
}

// Returns nullopt if the line is not a data row for these columns.
std::optional<char> field_columns::separator_of_row(std::string_view line) const {
  if (is_heading(line)) return std::nullopt;
  if (!from_fields_line_) return separator_;
  // CloudFront has spaces between its names, and tabs between its values.
  const char separator = separator_ == ' ' && line.find('\t') != line.npos ? '\t' : separator_;
  // Reject a row with a different number of cells, because it belongs to another `#Fields` line.
  std::size_t cells = 1;
  while (!take_cell(line, separator).last) ++cells;
  const bool fits = cells == names_.size() || header_.size() > whole_header_bytes_max;
  return fits ? std::optional(separator) : std::nullopt;
}

// Zeek and CloudFront never quote values, so a quote character is part of the value.
csv_cell field_columns::take_cell(std::string_view& row, char separator) const {
  if (!from_fields_line_ || separator != '\t') return take_csv_cell(row, {&separator, 1});
  const std::size_t size = row.size();
  csv_cell cell;
  cell.plain = take_until(row, separator);
  cell.last = cell.plain.size() == size;
  return cell;
}

std::optional<std::string_view> field_columns::value_of(const csv_cell& cell,
                                                        field_texts& texts) const {
  if (cell.quoted.find('"') != cell.quoted.npos) return texts.copied(cell.unquoted());
  const std::string_view value = text_of_cell(cell);
  const bool missing = (value.empty() && !cell.has_quotes) || (from_fields_line_ && value == "-");
  return missing ? std::nullopt : std::optional(value);
}

std::optional<std::string_view> field_columns::find(std::string_view name, std::string_view line,
                                                    field_texts& texts) const {
  const std::size_t column = number_of(name);
  if (column == names_.size()) return std::nullopt;
  line = without_end(line);
  const std::optional<char> separator = separator_of_row(line);
  if (!separator) return std::nullopt;
  for (std::size_t i = 0; i < column; ++i) take_cell(line, *separator);
  return value_of(take_cell(line, *separator), texts);
}

void field_columns::list(std::string_view line, field_texts& texts, field_list& out) const {
  line = without_end(line);
  const std::optional<char> separator = separator_of_row(line);
  if (!separator) return;
  for (const std::string& name : names_) {
    const csv_cell cell = take_cell(line, *separator);
    const auto value = value_of(cell, texts);
    if (!value) continue;
    const bool number = !cell.has_quotes && is_json_number(*value);
    out.set(name, *value, number ? field_type::number : field_type::text);
  }
}

}  // namespace oklog
