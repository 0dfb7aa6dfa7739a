#include "store/scan/columns/column_field.h"

#include <algorithm>
#include <numeric>

#include "oklog/base/assert.h"
#include "oklog/base/bytes.h"
#include "oklog/base/text.h"
#include "store/scan/columns/valid_columns.h"

namespace oklog {
namespace {

using columns::column_info;
using columns::value_kind;

// Returns true if the column's name equals `name` when array brackets are ignored.
bool is_column_of(std::string_view column, std::string_view name) {
  std::size_t matched = 0;
  for (const char c : column) {
    if (c == '[' || c == ']') continue;
    if (matched == name.size() || name[matched++] != c) return false;
  }
  return matched == name.size();
}

bool stands_for_missing(value_kind kind, std::string_view value) {
  if (kind == value_kind::bare) return value == "null";
  if (kind == value_kind::head) return value == "-";
  return kind == value_kind::level && value.empty();
}

bool has_escapes(const columns::integer_form& form) {
  return form.prefix.find('\\') != form.prefix.npos || form.suffix.find('\\') != form.suffix.npos;
}

// Returns the columns that may hold wrapped lines with fields, in order of precedence.
result<std::vector<std::uint32_t>> wrapper_columns(columns::reader& block) {
  TRY_LET(const auto stream, block.optional_bytes(columns::wrappers_stream));
  const std::span<const column_info> all = block.columns();
  std::vector<std::uint32_t> found;
  for (bytes_reader numbers(stream.value_or("")); !numbers.at_end();) {
    const std::uint64_t column = numbers.take_varint();
    const bool exists =
        numbers.ok() && column < all.size() && (found.empty() || column > found.back());
    if (!exists || all[column].kind != value_kind::quoted || !is_wrapper(all[column].name)) {
      return fail(errc::corruption,
                  "columns: the list of wrapper columns does not match the block's columns");
    }
    found.push_back(static_cast<std::uint32_t>(column));
  }
  std::ranges::sort(found, wrapper_precedes, [all](std::uint32_t c) { return all[c].name; });
  return found;
}

}  // namespace

result<> column_field::read(columns::reader& block, const field_name& name) {
  begin(block, name);
  if (name.name() == url_path_field) return add_url_paths(name);
  TRY_LET(const bool is_valid, has_valid_columns(block, name.name()));
  if (!is_valid) return add_from_text(name);
  if (name.is_level()) {
    TRY_LET(const bool settled, add_levels());
    if (settled) return {};
  }
  TRY(add_named_columns());
  if (!name.is_level()) {
    TRY(add_wrapped_lines(name));
  }
  return whole_ == no_column ? result<>() : add_whole_lines(name);
}

result<> column_field::read_cut_lines(columns::reader& block, const field_name& name) {
  begin(block, name);
  return add_named_columns();
}

result<bool> column_field::needs_service_names(columns::reader& block, const field_name& name) {
  if (!name.is_service_alias()) return false;
  TRY(read_cut_lines(block, name));
  const bool has_objects =
      std::ranges::count(parts_, field_layout::no_value, &field_part::shape) > 0;
  if (whole_ == no_column && !has_objects && is_valid_for(name.name(), block.rules())) {
    TRY_LET(const bool is_everywhere, is_in_every_line());
    if (is_everywhere) return false;
  }
  static const field_name stated(service_name_label);
  TRY(read(block, stated));
  return !parts_.empty();
}

void column_field::begin(columns::reader& block, const field_name& name) {
  block_ = &block;
  parts_.clear();
  memory_.clear();
  levels_ = {};
  cuts_queries_ = false;
  find_columns(name.name());
}

result<> column_field::add_named_columns() {
  TRY_LET(const bool independent, columns_are_independent());
  if (!independent) return add_line_by_line();
  for (const std::uint32_t column : named_) {
    TRY(add_column(column));
  }
  return {};
}

void column_field::find_columns(std::string_view name) {
  named_.clear();
  whole_ = no_column;
  level_ = no_column;
  const std::span<const column_info> all = block_->columns();
  for (std::uint32_t i = 0; i < all.size(); ++i) {
    if (all[i].kind == value_kind::line) {
      whole_ = i;
    } else if (all[i].kind == value_kind::level) {
      level_ = i;
    } else if (all[i].kind != value_kind::token && is_column_of(all[i].name, name)) {
      named_.push_back(i);
    }
  }
}

result<> column_field::add_from_text(const field_name& name) {
  std::string text;
  TRY(block_->text(text));
  const field_name of_text("text." + name.name());
  source& s = next_source(no_column);
  valueless_.clear();
  std::string_view rest = text;
  for (std::uint32_t line = 0; line < block_->lines(); ++line) {
    add_found(reader_.find(of_text, {}, take_until(rest, '\n')), line, s, s.lines);
  }
  add_texts_and_valueless(s.lines, no_column, &source::lines);
  return {};
}

// A key named `path` gives this field only if its line also has a `method`.
result<> column_field::add_url_paths(const field_name& name) {
  TRY_LET(const bool is_valid, has_valid_columns(*block_, "path"));
  if (!named_.empty() || !is_valid) return add_from_text(name);
  const auto any_column = [this](std::string_view field, const auto& test) {
    find_columns(field);
    return std::ranges::any_of(named_, [&](std::uint32_t i) { return test(block_->columns()[i]); });
  };
  const auto is_nested = [](const column_info& column) {
    return column.kind == value_kind::container || column.name.find('[') != column.name.npos;
  };
  std::vector<bool> has_method;
  if (any_column("path", [](const column_info& c) { return c.kind != value_kind::head; })) {
    if (any_column("path", is_nested) || any_column("method", is_nested))
      return add_from_text(name);
    TRY(add_named_columns());
    TRY_LET(has_method, lines_with_field());
    parts_.clear();
    find_columns("path");
    TRY(block_->occurrences(named_, places_));
    const auto is_request = [&](const columns::occurrence& at) { return has_method[at.line]; };
    if (std::ranges::all_of(places_, is_request)) has_method.clear();
  }
  cuts_queries_ = true;
  TRY(has_method.empty() ? add_named_columns() : add_line_by_line(has_method));
  TRY(add_wrapped_lines(name));
  return whole_ == no_column ? result<>() : add_whole_lines(name);
}

// Returns true if the level column is enough. Lines without a level may still have a `level` key.
result<bool> column_field::add_levels() {
  if (level_ == no_column)
    return fail(errc::corruption, "columns: the block has no column of log levels");
  TRY(add_column(level_));
  TRY_LET(const auto levels, entries(parts_.back()));
  const auto none = std::ranges::find(levels, true, &field_entry::missing);
  if (none == levels.end() || (named_.empty() && whole_ == no_column)) return true;
  no_level_ = static_cast<std::uint16_t>(none - levels.begin());
  TRY_LET(levels_, block_->codes(level_));
  return false;
}

// Returns true if no line has more than one of the values, so each column can be its own part.
result<bool> column_field::columns_are_independent() {
  if (named_.empty()) return true;
  if (!levels_.empty()) return false;
  std::size_t heads = 0;
  for (const std::uint32_t column : named_) {
    const column_info& info = block_->columns()[column];
    if (info.name.find('[') != info.name.npos) return false;
    if (info.kind == value_kind::head) ++heads;
  }
  if (heads == 0 || heads == named_.size()) return true;
  TRY(block_->occurrences(named_, places_));
  return std::ranges::adjacent_find(places_, {}, &columns::occurrence::line) == places_.end();
}

result<> column_field::add_column(std::uint32_t column) {
  const column_info& info = block_->columns()[column];
  source& s = next_source(column);
  if (info.kind == value_kind::container) {
    add_part(field_layout::no_value, info.values);
  } else if (has_dictionary(info.type)) {
    add_part(field_layout::coded, info.values);
  } else if (has_integers(info.type) && !cuts_queries_ && !has_escapes(block_->form(column))) {
    add_part(field_layout::integers, info.values);
    parts_.back().form = &block_->form(column);
  } else {
    TRY_LET(const auto values, block_->texts(column));
    const bool as_written = has_hex_digits(info.type) && !cuts_queries_;
    for (std::uint32_t i = 0; i < values.size(); ++i) {
      if (stands_for_missing(info.kind, values[i])) continue;
      s.texts.push_back(as_written ? values[i] : decoded(info.kind, values[i]));
      s.picked.push_back(i);
    }
    add_part(field_layout::texts, s.texts.size());
  }
  return {};
}

result<> column_field::add_line_by_line(const std::vector<bool>& keyed_lines) {
  TRY(block_->occurrences(named_, places_));
  unread_.assign(block_->columns().size(), {});
  for (const std::uint32_t column : named_) {
    if (block_->columns()[column].kind == value_kind::container) continue;
    TRY_LET(unread_[column], block_->texts(column));
  }
  source& s = next_source(no_column);
  valueless_.clear();
  const auto is_key = [this](const columns::occurrence& place) {
    return block_->columns()[place.column].kind != value_kind::head;
  };
  for (auto first = places_.begin(); first != places_.end();) {
    const auto end = std::find_if(first, places_.end(),
                                  [first](const auto& place) { return place.line != first->line; });
    const std::size_t before = s.texts.size();
    take_line({first, end}, s);
    if (!keyed_lines.empty() && !keyed_lines[first->line] && std::any_of(first, end, is_key)) {
      s.texts.resize(before);
      s.lines.resize(before);
    }
    first = end;
  }
  add_texts_and_valueless(s.lines, no_column, &source::lines);
  return {};
}

// JSON and key=value fields take precedence over the fields of access logs and syslog.
void column_field::take_line(std::span<const columns::occurrence> places, source& out) {
  const std::uint32_t line = places.front().line;
  const bool wanted = levels_.empty() || levels_[line] == no_level_;
  const std::size_t before = out.texts.size();
  bool has_container = false;
  bool has_quoted_level = false;
  std::optional<std::string_view> head;
  for (const columns::occurrence& place : places) {
    const value_kind kind = block_->columns()[place.column].kind;
    if (kind == value_kind::container) {
      has_container = true;
      continue;
    }
    const std::string_view value = unread_[place.column].front();
    unread_[place.column] = unread_[place.column].subspan(1);
    if (!wanted || stands_for_missing(kind, value)) continue;
    if (kind == value_kind::head) {
      head = value;
    } else if (!levels_.empty() && level_of_word(decoded(kind, value)) != line_level::none) {
      has_quoted_level = true;  // The line has no level, so its message merely quotes this one.
    } else {
      out.texts.push_back(decoded(kind, value));
    }
  }
  if (wanted && !has_quoted_level && out.texts.size() == before) {
    if (has_container) {
      valueless_.push_back(line);
    } else if (head) {
      out.texts.push_back(decoded(value_kind::head, *head));
    }
  }
  out.lines.resize(out.texts.size(), line);
}

result<> column_field::add_whole_lines(const field_name& name) {
  TRY_LET(const auto whole, block_->texts(whole_));
  if (!levels_.empty()) {
    TRY(block_->occurrences({&whole_, 1}, places_));
  }
  const field_name of_text("text." + name.name());
  source& s = next_source(whole_);
  valueless_.clear();
  for (std::uint32_t i = 0; i < whole.size(); ++i) {
    if (!levels_.empty() && levels_[places_[i].line] != no_level_) continue;
    add_found(reader_.find(of_text, {}, whole[i]), i, s, s.picked);
  }
  add_texts_and_valueless(s.picked, whole_, &source::picked);
  return {};
}

result<> column_field::add_wrapped_lines(const field_name& name) {
  TRY_LET(const std::vector<std::uint32_t> wrappers, wrapper_columns(*block_));
  for (const std::uint32_t column : wrappers) {
    TRY_LET(const bool settled, is_in_every_line());
    if (settled) break;
    TRY_LET(const bool worth_reading, may_wrap(column, name));
    if (worth_reading) {
      TRY(add_wrapper(column, name));
    }
  }
  return {};
}

// Returns true if the parts found so far are certain to cover every line that was split.
result<bool> column_field::is_in_every_line() {
  std::size_t count = whole_ == no_column ? 0 : block_->columns()[whole_].values;
  for (const field_part& part : parts_) {
    if (part.repeats) return false;
    count += part.size;
    if (part.shape != field_layout::coded) continue;
    TRY_LET(const auto all, entries(part));
    for (const field_entry& entry : all) count -= entry.missing ? entry.count : 0;
  }
  return count == block_->lines();
}

// If the column has a dictionary, checking its entries can rule the column out.
result<bool> column_field::may_wrap(std::uint32_t column, const field_name& name) {
  const column_info& info = block_->columns()[column];
  if (!has_dictionary(info.type)) return true;
  TRY_LET(const auto dictionary, block_->dictionary(column));
  return std::ranges::any_of(dictionary, [&](const columns::dictionary_entry& entry) {
    return reader_.find_wrapped(name, {info.name, entry.text}).there == truth::yes;
  });
}

result<std::vector<bool>> column_field::lines_with_field() {
  std::vector<bool> has(block_->lines());
  for (const field_part& part : parts_) {
    TRY_LET(const auto owners, lines(part));
    std::span<const field_entry> all;
    std::span<const std::uint16_t> chosen;
    if (part.shape == field_layout::coded) {
      TRY_LET(all, entries(part));
      TRY_LET(chosen, codes(part));
    }
    for (std::size_t i = 0; i < owners.size(); ++i) {
      if (chosen.empty() || !all[chosen[i]].missing) has[owners[i]] = true;
    }
  }
  return has;
}

result<> column_field::add_wrapper(std::uint32_t column, const field_name& name) {
  TRY_LET(const std::vector<bool> has, lines_with_field());
  TRY_LET(const auto written, block_->texts(column));
  TRY(block_->occurrences({&column, 1}, places_));
  const std::string_view wrapper = block_->columns()[column].name;
  source& s = next_source(no_column);
  valueless_.clear();
  for (std::size_t i = 0; i < written.size(); ++i) {
    const std::uint32_t line = places_[i].line;
    if (!has[line]) add_found(reader_.find_wrapped(name, {wrapper, written[i]}), line, s, s.lines);
  }
  add_texts_and_valueless(s.lines, no_column, &source::lines);
  return {};
}

void column_field::add_found(const field_values& found, std::uint32_t owner, source& out,
                             std::vector<std::uint32_t>& owners) {
  if (found.there == truth::yes && found.values.empty()) valueless_.push_back(owner);
  for (const std::string_view value : found.values) {
    out.texts.push_back(value.empty() ? "" : memory_.copied(value));
    owners.push_back(owner);
  }
}

// `which` specifies whether `owners` and `valueless_` hold line numbers or picked values.
void column_field::add_texts_and_valueless(const std::vector<std::uint32_t>& owners,
                                           std::uint32_t column,
                                           std::vector<std::uint32_t> source::*which) {
  add_part(field_layout::texts, owners.size(), std::ranges::adjacent_find(owners) != owners.end());
  next_source(column).*which = valueless_;
  add_part(field_layout::no_value, valueless_.size());
}

column_field::source& column_field::next_source(std::uint32_t column) {
  if (sources_.size() == parts_.size()) sources_.emplace_back();
  source& s = sources_[parts_.size()];
  s.column = column;
  s.picked.clear();
  s.lines.clear();
  s.entries.clear();
  s.texts.clear();
  return s;
}

void column_field::add_part(field_layout shape, std::size_t size, bool repeats) {
  if (size == 0) return;
  parts_.push_back({.shape = shape,
                    .size = static_cast<std::uint32_t>(size),
                    .every_line = !repeats && size == block_->lines(),
                    .repeats = repeats,
                    .index = static_cast<std::uint32_t>(parts_.size())});
}

std::string_view column_field::decoded(value_kind kind, std::string_view value) {
  if (kind == value_kind::quoted) value = memory_.decoded(value);
  return cuts_queries_ ? without_url_query(value) : value;
}

result<std::span<const field_entry>> column_field::entries(const field_part& part) {
  ASSERT(part.shape == field_layout::coded, "the part has entries");
  source& s = sources_[part.index];
  if (s.entries.empty()) {
    TRY_LET(const auto dictionary, block_->dictionary(s.column));
    const value_kind kind = block_->columns()[s.column].kind;
    s.entries.reserve(dictionary.size());
    for (const columns::dictionary_entry& e : dictionary) {
      s.entries.push_back({decoded(kind, e.text), e.count, stands_for_missing(kind, e.text)});
    }
  }
  return std::span<const field_entry>(s.entries);
}

result<std::span<const std::uint16_t>> column_field::codes(const field_part& part) {
  ASSERT(part.shape == field_layout::coded, "the part has codes");
  return block_->codes(sources_[part.index].column);
}

result<std::span<const std::int64_t>> column_field::integers(const field_part& part) {
  ASSERT(part.shape == field_layout::integers, "the part has integers");
  return block_->integers(sources_[part.index].column);
}

std::span<const std::string_view> column_field::texts(const field_part& part) const {
  ASSERT(part.shape == field_layout::texts, "the part has texts");
  return sources_[part.index].texts;
}

result<std::span<const std::uint32_t>> column_field::lines(const field_part& part) {
  source& s = sources_[part.index];
  if (s.lines.empty() && part.every_line) {
    s.lines.resize(part.size);
    std::iota(s.lines.begin(), s.lines.end(), 0U);
  } else if (s.lines.empty()) {
    TRY(block_->occurrences({&s.column, 1}, places_));
    s.lines.resize(part.size);
    for (std::size_t i = 0; i < part.size; ++i) {
      s.lines[i] = places_[s.picked.empty() ? i : s.picked[i]].line;
    }
  }
  return std::span<const std::uint32_t>(s.lines);
}

}  // namespace oklog
