#include "cmd/oklog/query/table.h"

#include <unistd.h>

#include <algorithm>
#include <utility>

#include "cmd/oklog/printer.h"
#include "cmd/oklog/unfolded_traces.h"
#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/query/json_line.h"
#include "oklog/query/record_cells.h"
#include "oklog/query/record_writer.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

// Limits the width of a column, so that one long value does not push other columns off the screen.
constexpr std::size_t width_max = 40;

// Returns the length of `text` in UTF-8 characters rather than bytes.
std::size_t width_of(const std::string& text) {
  return static_cast<std::size_t>(std::count_if(text.begin(), text.end(), [](char c) {
    return (static_cast<unsigned char>(c) & 0xc0) != 0x80;
  }));
}

void append_columns(std::string& out, const cell_row& row, const std::vector<std::size_t>& widths) {
  for (std::size_t i = 0; i < row.size(); ++i) {
    const std::string cell = row[i].empty() ? "-" : printable(row[i]);
    out += cell;
    if (i + 1 == row.size()) break;
    const std::size_t width = width_of(cell);
    out.append(width < widths[i] ? widths[i] - width + 2 : 2, ' ');
  }
  out += '\n';
}

// Tabs and line breaks in cells become spaces, so that the output can be split safely.
void append_tabs(std::string& out, const cell_row& row) {
  for (const std::string& cell : row) {
    if (&cell != row.data()) out += '\t';
    for (const char c : cell) out += c == '\t' || c == '\n' || c == '\r' ? ' ' : c;
  }
  out += '\n';
}

// Shortens a cell to its first line, and appends its other lines to `below`.
void move_further_lines(std::string& cell, std::string& below) {
  std::vector<std::string> lines;
  for (std::string_view rest = cell; !rest.empty();) {
    const std::string_view line = take_until(rest, '\n');
    std::vector<marked_line> unfolded = unfold_traces(line, {});
    if (unfolded.empty()) lines.emplace_back(line);
    for (marked_line& one : unfolded) lines.push_back(std::move(one.text));
  }
  for (std::size_t n = 1; n < lines.size(); ++n) {
    append_printable(below.append(trace_margin), lines[n]);
    below += '\n';
  }
  if (!lines.empty()) cell = std::move(lines[0]);
}

// Formats aligned columns. The further lines of a cell, such as stack frames, follow its row.
std::string format_unfolded(std::vector<cell_row>& rows, std::vector<std::size_t>& widths) {
  std::vector<std::string> below(rows.size());
  for (std::size_t n = 0; n < rows.size(); ++n) {
    for (std::string& cell : rows[n]) move_further_lines(cell, below[n]);
  }
  const std::string table = format_table(rows, table_look::columns, widths);
  std::string_view rest = table;
  std::string out;
  for (const std::string& lines : below) out.append(take_until(rest, '\n')).append("\n") += lines;
  return out;
}

// A missing or empty value becomes null.
void append_json_row(std::string& out, const cell_row& names, const cell_row& row) {
  for (std::size_t i = 0; i < row.size(); ++i) {
    out += i == 0 ? '{' : ',';
    append_json_text(out, names[i]);
    out += ':';
    if (row[i].empty()) {
      out += "null";
    } else {
      append_json_text(out, row[i]);
    }
  }
  out += "}\n";
}

constexpr std::size_t rows_at_once = 200;

labels_ptr labels_in(const json& record) {
  const auto at = record.find("labels");
  if (at == record.end() || !at->is_object()) return nullptr;
  std::vector<label> labels;
  for (const auto& [name, value] : at->items()) {
    if (value.is_string()) labels.push_back({name, value.get<std::string>()});
  }
  return std::make_shared<const label_set>(std::move(labels));
}

std::vector<std::string> names_of(const table_flags& t) {
  if (t.fields.empty()) return {};  // Use the default fields.
  auto names = parse_cell_names(t.fields);
  return names ? std::move(*names) : std::vector<std::string>();
}

}  // namespace

table_look look_of(bool csv) {
  if (csv) return table_look::csv;
  return ::isatty(STDOUT_FILENO) == 1 ? table_look::columns : table_look::tabs;
}

std::string format_table(const std::vector<cell_row>& rows, table_look look,
                         std::vector<std::size_t>& widths) {
  for (const cell_row& row : rows) {
    if (look != table_look::columns) break;
    widths.resize(std::max(widths.size(), row.size()));
    for (std::size_t i = 0; i < row.size(); ++i) {
      widths[i] = std::max(widths[i], std::min(width_of(printable(row[i])), width_max));
    }
  }
  std::string out;
  for (const cell_row& row : rows) {
    if (look == table_look::csv) {
      append_csv_row(out, row);
    } else if (look == table_look::tabs) {
      append_tabs(out, row);
    } else {
      append_columns(out, row, widths);
    }
  }
  return out;
}

std::string format_table(const std::vector<cell_row>& rows, table_look look) {
  std::vector<std::size_t> widths;
  return format_table(rows, look, widths);
}

record_table::record_table(const query_options& o, std::unique_ptr<intake::event_time> times)
    : cells_(names_of(o.table), o.pattern.extracted()),
      filled_by_node_(!o.pattern.cells.empty()),
      times_(std::move(times)),
      look_(look_of(o.table.csv)),
      // pattern.json() is true for every table, because rows are made from records in JSON.
      json_(o.typed != nullptr && o.typed->value("o") == "json") {}

void record_table::add(std::string_view line, std::string& out) {
  const json record = parse_json(line);
  const auto id = parse_ulid(text_in(record, "ulid"));
  if (!id) return;
  const std::string topic = text_in(record, "topic");
  const std::string text = text_in(record, "line");
  const labels_ptr labels = labels_in(record);
  record_view r{*id, topic, text};
  if (labels) r.labels = &labels;
  cell_row row = cells_.of(r);
  // Only the node knows the cluster's custom formats.
  const json& of_format = member_in(record, "format_fields");
  for (std::size_t i = 0; i < row.size(); ++i) {
    const std::string& name = cells_.names()[i];
    if (filled_by_node_) {
      row[i] = text_in(member_in(record, "fields"), name);
    } else if (of_format.contains(name) && name != "line" && name != "ulid") {
      row[i] = text_in(of_format, name);
    }
  }
  add_row(r, std::move(row), shown(id->ms()), out);
}

std::string record_table::shown(std::uint64_t ms) const {
  const bool in_utc = json_ || look_ == table_look::csv;
  return in_utc ? format_ulid_time(ulid::lowest(ms)) : format_local(ms);
}

void record_table::add_line(std::string_view text, const std::string& file,
                            const labels_ptr& labels, std::string& out) {
  const auto is_known = [this](const label& l) {
    const std::string* const value = of_file_->find(l.name);
    return value != nullptr && *value == l.value;
  };
  // Rebuild the labels if needed, because a file's columns may change partway through.
  if (!of_file_ || file_ != file || (labels && !std::ranges::all_of(labels->all(), is_known))) {
    file_ = file;
    std::vector<label> all = labels ? labels->all() : std::vector<label>();
    all.push_back({std::string(source_label), file});
    of_file_ = std::make_shared<const label_set>(std::move(all));
  }
  record_view r;
  r.text = text;
  r.labels = &of_file_;
  const auto written = times_ ? times_->own_date(text) : std::nullopt;
  add_row(r, cells_.of(r), written ? shown(*written) : "", out);
}

// `time` is already formatted. It is in local time, as with -time, except in CSV and JSON.
void record_table::add_row(const record_view& r, cell_row row, const std::string& time,
                           std::string& out) {
  rows_.push_back(std::move(row));
  for (std::size_t i = 0; i < rows_.back().size(); ++i) {
    if (cells_.is_extracted(i)) continue;
    const std::string& name = cells_.names()[i];
    if (name == "time") rows_.back()[i] = time;
    if (name == "ulid" && r.id == ulid()) rows_.back()[i].clear();
  }
  if (rows_.size() >= rows_at_once) flush(out);
}

void record_table::flush(std::string& out) {
  if (json_) {
    for (const cell_row& row : std::exchange(rows_, {})) append_json_row(out, cells_.names(), row);
    return;
  }
  const bool header = look_ == table_look::csv || (look_ == table_look::columns && !rows_.empty());
  if (header && !std::exchange(begun_, true)) rows_.insert(rows_.begin(), cells_.names());
  out += look_ == table_look::columns ? format_unfolded(rows_, widths_)
                                      : format_table(rows_, look_, widths_);
  rows_.clear();
}

}  // namespace oklog::cmd
