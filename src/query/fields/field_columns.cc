#include "query/fields/field_columns.h"

#include <algorithm>
#include <set>

#include "oklog/base/ascii.h"
#include "oklog/base/utf16.h"
#include "oklog/query/csv_columns.h"
#include "query/fields/field_number.h"

namespace oklog {
namespace {

constexpr std::string_view separators = ",;\t|";

struct csv_cell {
  std::string_view text;  // without its quotes
  bool quoted = false;
};

// Removes a cell and the separator after it from `row`.
csv_cell take_cell(std::string_view& row, char separator) {
  csv_cell cell;
  std::size_t end = 0;
  cell.quoted = row.starts_with('"');
  if (cell.quoted) {
    end = 1;
    while (end < row.size() && (row[end] != '"' || row.substr(end + 1).starts_with('"'))) {
      end += row[end] == '"' ? 2 : 1;
    }
    end = std::min(end, row.size());
    cell.text = row.substr(1, end - 1);
  }
  const std::size_t next = std::min(row.find(separator, end), row.size());
  if (!cell.quoted) cell.text = row.substr(0, next);
  row.remove_prefix(std::min(next + 1, row.size()));
  return cell;
}

// Inside a quoted cell, quotes are doubled.
std::string_view value_of(const csv_cell& cell, field_texts& texts) {
  std::string_view rest = cell.text;
  std::size_t quote = cell.quoted ? rest.find("\"\"") : rest.npos;
  if (quote == rest.npos) return rest;
  std::string_view out;
  for (; quote != rest.npos; quote = rest.find("\"\"")) {
    out = texts.joined(out, rest.substr(0, quote + 1));
    rest.remove_prefix(quote + 2);
  }
  return texts.joined(out, rest);
}

std::string_view without_end(std::string_view line) {
  line = without_mark(line);
  return line.substr(0, line.find_last_not_of("\r\n") + 1);
}

char separator_in(std::string_view header) {
  return *std::max_element(separators.begin(), separators.end(), [header](char a, char b) {
    return std::count(header.begin(), header.end(), a) <
           std::count(header.begin(), header.end(), b);
  });
}

std::vector<std::string> names_in(std::string_view header, char separator) {
  field_texts texts;
  std::vector<std::string> names;
  while (!header.empty()) {
    std::string_view name = value_of(take_cell(header, separator), texts);
    name.remove_prefix(std::min(name.find_first_not_of(' '), name.size()));
    names.emplace_back(name.substr(0, name.find_last_not_of(' ') + 1));
  }
  return names;
}

// A file may also begin with data instead of a header.
bool is_header(const std::vector<std::string>& names) {
  std::set<std::string_view> all;
  for (const std::string& name : names) {
    const bool is_name = !name.empty() && !is_digit(name[0]) && name[0] != '-' && name[0] != '{';
    if (!is_name || !all.insert(name).second) return false;
  }
  return names.size() > 1;
}

}  // namespace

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

std::string csv_columns(std::string_view path, std::string_view first_line) {
  std::string_view header = without_end(first_line);
  if (!is_csv_name(path) || !valid_utf8(header)) return {};
  const char separator = separator_in(header);
  if (!is_header(names_in(header, separator))) return {};
  // A label has a maximum size; the columns beyond it get no names.
  if (header.size() > label_value_bytes_max) {
    header = header.substr(0, header.rfind(separator, label_value_bytes_max));
  }
  return header.size() > label_value_bytes_max ? std::string() : std::string(header);
}

bool has_column(const label_set& labels, std::string_view name) {
  const std::string* const header = labels.find(columns_label);
  if (header == nullptr) return false;
  const std::vector<std::string> names = names_in(*header, separator_in(*header));
  return std::find(names.begin(), names.end(), name) != names.end();
}

bool field_columns::read(const label_set* labels) {
  const std::string* const header = labels != nullptr ? labels->find(columns_label) : nullptr;
  if (header == nullptr) return false;
  if (*header == header_) return true;
  header_ = *header;
  separator_ = separator_in(header_);
  names_ = names_in(header_, separator_);
  return true;
}

std::optional<std::string_view> field_columns::find(std::string_view name, std::string_view line,
                                                    field_texts& texts) const {
  const auto column = std::find(names_.begin(), names_.end(), name);
  if (column == names_.end()) return std::nullopt;
  line = without_end(line);
  for (auto at = names_.begin(); at != column; ++at) take_cell(line, separator_);
  const csv_cell cell = take_cell(line, separator_);
  if (cell.text.empty() && !cell.quoted) return std::nullopt;
  return value_of(cell, texts);
}

void field_columns::list(std::string_view line, field_texts& texts, field_list& out) const {
  line = without_end(line);
  for (const std::string& name : names_) {
    const csv_cell cell = take_cell(line, separator_);
    if (cell.text.empty() && !cell.quoted) continue;
    const std::string_view value = value_of(cell, texts);
    const char* const end = value.data() + value.size();
    const bool number = !cell.quoted && number_end(value.data(), end) == end;
    out.set(name, value, number ? field_type::number : field_type::text);
  }
}

}  // namespace oklog
