#include "oklog/query/grouping.h"

#include <algorithm>

#include "oklog/base/bytes.h"
#include "oklog/base/hash.h"
#include "oklog/query/csv_columns.h"
#include "oklog/query/entry_list.h"
#include "oklog/query/shape_table.h"

namespace oklog {
namespace {

constexpr std::span<const std::string_view> no_values;

// Reads the values of one name from `parts`.
void take_values(bytes_reader& parts, std::vector<std::string_view>& into) {
  into.clear();
  const auto count = parts.take_int<std::uint8_t>();
  for (unsigned i = 0; i < count && parts.ok(); ++i) {
    into.push_back(parts.take(parts.take_int<std::uint16_t>()));
  }
}

line_level level_in(const field_values& found) {
  return found.values.empty() ? line_level::none : level_of_word(found.values.front());
}

}  // namespace

std::string_view cut_value(std::string_view value, std::size_t bytes_max) {
  if (value.size() <= bytes_max) return value;
  std::size_t end = bytes_max;
  while (end > 0 && (static_cast<unsigned char>(value[end]) & 0xc0) == 0x80) --end;
  return value.substr(0, end);
}

result<grouping> grouping::make(const std::vector<std::string>& names, const extraction& extracted,
                                const std::vector<std::string>& measured) {
  if ((names.empty() && measured.empty()) || names.size() > grouping_names_max) {
    return fail(errc::invalid, "lines can be counted by one or two names");
  }
  if (measured.size() > measured_names_max) return fail(errc::invalid, "too many measured fields");
  grouping by;
  by.names_ = names;
  by.measured_ = measured;
  for (const std::string& name : names) {
    TRY(by.add(name, extracted));
  }
  for (const std::string& name : measured) {
    TRY(by.add(name, extracted));
  }
  return by;
}

grouping grouping::by_shapes() {
  grouping by = *make({std::string(pattern_field), "level"});
  by.by_shapes_ = true;
  return by;
}

grouping grouping::by_list(list_ptr list) {
  grouping by = *make({"host"});
  by.list_ = std::move(list);
  return by;
}

bool grouping::asks_patterns() const {
  return std::ranges::any_of(asked_, &field_name::is_pattern);
}

result<> grouping::add(const std::string& name, const extraction& extracted) {
  if (name.empty()) return fail(errc::invalid, "parsing 'by': the name of a field was expected");
  if (name.size() > group_name_bytes_max) {
    return fail(errc::invalid, "parsing 'by': a name is longer than " +
                                   std::to_string(group_name_bytes_max) + " bytes");
  }
  const field_name& asked = asked_.emplace_back(name, extracted);
  const bool both = asked.asks_text() && asked.asks_labels();
  of_text_.push_back(both ? field_name("text." + asked.name()) : asked);
  return {};
}

void grouping::append(std::string& groups, std::size_t name,
                      std::span<const std::string_view> found) const {
  const std::size_t at = groups.size();
  groups.push_back(0);
  const std::size_t most = std::min(found.size(), group_values_max);
  std::uint8_t count = 0;
  for (std::size_t i = 0; i < most; ++i) {
    const std::string_view value = cut_value(found[i]);
    const auto before = found.first(name < names_.size() ? i : 0);
    const auto same = [value](std::string_view other) { return cut_value(other) == value; };
    if (std::any_of(before.begin(), before.end(), same)) continue;
    put_int(groups, static_cast<std::uint16_t>(value.size()));
    groups.append(value);
    ++count;
  }
  groups[at] = static_cast<char>(count);
}

std::string_view group_reader::read(const record_origin& origin, std::string_view text) {
  groups_.clear();
  for (std::size_t i = 0; i < by_.asked_.size(); ++i) {
    by_.append(groups_, i, fields_.find(by_.asked_[i], origin, text).values);
  }
  if (by_.list_) append_entries(text);
  return groups_;
}

void group_reader::append_entries(std::string_view text) {
  by_.list_->find_all(text, entries_);
  for (const std::uint32_t entry : entries_) put_varint(groups_, entry);
}

std::optional<std::string_view> group_reader::read_stream(const record_origin& origin) {
  if (by_.list_) return std::nullopt;
  groups_.clear();
  for (std::size_t i = 0; i < by_.asked_.size(); ++i) {
    const field_values found = fields_.find(by_.asked_[i], origin);
    if (found.there != truth::yes) return std::nullopt;
    by_.append(groups_, i, found.values);
  }
  return groups_;
}

std::string_view group_reader::stand_in(std::string_view text, const record_origin& origin) {
  groups_.clear();
  put_int(groups_, xxh3_64(text));
  // If the stream has CSV columns, the text cannot be read without its labels.
  const bool columns = origin.labels != nullptr && origin.labels->find(columns_label) != nullptr;
  for (std::size_t i = 0; i < by_.of_text_.size(); ++i) {
    const field_name& name = columns ? by_.asked_[i] : by_.of_text_[i];
    const record_origin from = columns ? origin : record_origin();
    by_.append(groups_, i, name.asks_text() ? fields_.find(name, from, text).values : no_values);
  }
  if (by_.by_shapes_) {
    const std::string_view example = cut_value(text, example_bytes_max);
    by_.append(groups_, by_.asked_.size(), {&example, 1});
  }
  if (by_.list_) append_entries(text);
  return groups_;
}

std::string_view group_reader::read_stand_in(const record_origin& origin,
                                             std::string_view stand_in) {
  groups_.clear();
  bytes_reader parts(stand_in);
  (void)parts.take(stand_in_hash_bytes);
  for (std::size_t i = 0; i < by_.asked_.size(); ++i) {
    take_values(parts, of_text_);
    const field_values of_stream = fields_.find(by_.asked_[i], origin);
    by_.append(groups_, i, of_stream.there == truth::yes ? of_stream.values : of_text_);
  }
  if (by_.by_shapes_ || by_.list_) groups_.append(parts.take(parts.left()));
  return groups_;
}

std::span<const std::vector<std::string_view>> group_reader::split(std::string_view groups) {
  (void)split_groups(groups, found_);
  return found_;
}

line_shape group_reader::read_shape(const record_origin& origin, std::string_view text) {
  std::optional<line_level> level = level_of_stream(origin);
  if (!level && origin.labels != nullptr && has_column(*origin.labels, "level")) {
    level = level_in(fields_.find(by_.asked_.back(), origin, text));
  }
  line_shape shape = fields_.shape(text);
  shape.level = level.value_or(shape.level);
  return shape;
}

std::optional<line_level> group_reader::level_of_stream(const record_origin& origin) {
  const field_values found = fields_.find(by_.asked_.back(), origin);
  return found.there == truth::yes ? std::optional(level_in(found)) : std::nullopt;
}

bool split_groups(std::string_view groups, std::vector<std::vector<std::string_view>>& into) {
  bytes_reader parts(groups);
  for (auto& values : into) take_values(parts, values);
  return parts.ok() && parts.at_end();
}

}  // namespace oklog
