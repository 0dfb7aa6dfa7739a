#include "oklog/query/shape_table.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "oklog/base/hash.h"
#include "oklog/query/grouping.h"
#include "oklog/query/histogram.h"
#include "query/counts/packed_counts.h"
#include "query/patterns/pattern_tokens.h"

namespace oklog {
namespace {

void add_lines_of(const pattern_count_row& from, pattern_count_row& to,
                  std::uint32_t first_span = 0) {
  for (std::uint32_t i = 0; i < from.counts.size(); ++i) to.count(first_span + i, from.counts[i]);
  to.note(from.first, from.last, from.level, from.example);
  for (const service_lines& one : from.services) to.count_service(one.name, one.lines);
}

std::string_view service_of_record(const record_view& r) {
  return derived_label(service_name_label, r.topic, origin_of(r).labels).value_or("");
}

bool unpack_row_services(bytes_reader& in, pattern_count_row& row) {
  const std::uint64_t services = in.take_varint();
  if (services > shape_services_max) return false;
  for (std::uint64_t i = 0; i < services; ++i) {
    const std::string_view service = take_text(in);
    const std::uint64_t lines = in.take_varint();
    if (lines > row.lines) return false;
    row.count_service(service, lines);
  }
  return in.ok();
}

std::optional<pattern_count_row> unpack_shape_row(bytes_reader& in, std::uint32_t spans) {
  pattern_count_row row;
  row.text = take_text(in);
  const word_bits varying = in.take_varint();
  const auto level = in.take_int<std::uint8_t>();
  row.first = unpack_id(in);
  row.last = unpack_id(in);
  row.example = take_text(in);
  row.counts.resize(spans);
  if (!unpack_counts(in, {&row.shapes, 1}) || !unpack_counts(in, row.counts)) return std::nullopt;
  // A family's text can be longer than its members' if their words are shorter than `<*>`.
  const bool fits = row.text.size() <= shape_bytes_max + varying_words_max * variable_mark.size() &&
                    row.example.size() <= example_bytes_max;
  if (!fits || level >= line_levels || row.last < row.first) return std::nullopt;
  row.id = {xxh3_64(row.text), varying};
  row.level = static_cast<line_level>(level);
  row.lines = std::accumulate(row.counts.begin(), row.counts.end(), std::uint64_t{0});
  return row;
}

}  // namespace

void pattern_count_row::note(const ulid& first_id, const ulid& last_id, line_level of,
                             std::string_view last_line) {
  level = std::max(level, of);
  first = std::min(first, first_id);
  if (last_id < last) return;
  last = last_id;
  example = cut_value(last_line, example_bytes_max);
}

void pattern_count_row::count_service(std::string_view service, std::uint64_t more) {
  if (service.empty() || service.size() > field_name_bytes_max || more == 0) return;
  const auto known = std::ranges::find(services, service, &service_lines::name);
  if (known != services.end()) {
    known->lines += more;
  } else if (services.size() < shape_services_max) {
    services.push_back({std::string(service), more});
  }
}

shape_table::shape_table(std::uint32_t spans, std::size_t rows_max)
    : spans_(spans), rows_max_(std::min(rows_max, histogram_counts_max / spans)) {}

void shape_table::add_line(const counted_line& line) {
  const record_view& r = line.record;
  add(line.fields->read_shape(origin_of(r), r.text), r.id, line.span, r.text, service_of_record(r));
}

void shape_table::add_stand_in(const counted_line& line) {
  const auto found = line.fields->values_of_stand_in(line.record);
  const auto first = [found](std::size_t i) { return found[i].empty() ? "" : found[i].front(); };
  const masked_line shape{cut_value(first(0), shape_bytes_max), level_of_word(first(1))};
  add(shape, line.record.id, line.span, first(2), service_of_record(line.record));
}

void shape_table::add(const masked_line& shape, const ulid& id, std::uint32_t span,
                      std::string_view line, std::string_view service) {
  pattern_count_row* const row = row_for(shape.text);
  if (row == nullptr) return add_ungrouped(1);
  row->count(span, 1);
  row->count_service(service, 1);
  row->note(id, id, shape.level, line);
}

void shape_table::add_patterns(const pattern_batch& batch) {
  std::size_t next_service = 0;
  for (const pattern_lines& some : batch.patterns) {
    const std::size_t begin = std::exchange(next_service, some.services_end);
    pattern_count_row* const row = row_for(some.shape);
    if (row == nullptr) {
      add_ungrouped(some.lines);
      continue;
    }
    row->count(some.span, some.lines);
    row->note(some.first, some.last, some.level, some.last_line);
    for (const auto& service : batch.services.subspan(begin, next_service - begin))
      row->count_service(service.name, service.lines);
  }
}

pattern_count_row* shape_table::row_for(std::string_view shape) {
  return find_or_add(id_of_shape(shape), shape);
}

pattern_count_row* shape_table::find_or_add(const pattern_id& id, std::string_view text) {
  std::optional<std::size_t> at = find(id, text);
  if (!at && rows_.size() >= rows_max_ && !crowded_) {
    merge_families();
    crowded_ = rows_.size() > rows_max_ - rows_max_ / 8;
    at = find(id, text);
  }
  if (at) return &rows_[*at];
  return rows_.size() < rows_max_ ? &append(id, text) : nullptr;
}

std::optional<std::size_t> shape_table::find(const pattern_id& id, std::string_view text) const {
  if (const auto found = index_.find(id); found != index_.end()) return found->second;
  return id.is_family() ? std::nullopt : find_family(text);
}

std::optional<std::size_t> shape_table::find_family(std::string_view shape) const {
  const auto family = families_.find(shape);
  return family ? std::optional(index_.at(*family)) : std::nullopt;
}

pattern_count_row& shape_table::append(const pattern_id& id, std::string_view text) {
  index_.emplace(id, rows_.size());
  if (id.is_family()) families_.add(id);
  pattern_count_row& row = rows_.emplace_back(pattern_count_row{id, std::string(text)});
  row.counts.resize(spans_);
  return row;
}

void shape_table::add_row(const pattern_count_row& row, std::uint32_t first_span) {
  pattern_count_row* const ours = find_or_add(row.id, row.text);
  if (ours == nullptr) return add_ungrouped(row.lines);
  ours->shapes = std::max(ours->shapes, row.shapes);
  add_lines_of(row, *ours, first_span);
}

void shape_table::merge(const aggregate& table) {
  const auto& other = static_cast<const shape_table&>(table);
  for (const pattern_count_row& row : other.rows_) add_row(row);
  ungrouped_ += other.ungrouped_;
}

void shape_table::merge_families(family_kinds kinds) {
  std::vector<pattern_count_row> single;
  std::vector<pattern_count_row> before = std::exchange(rows_, {});
  for (pattern_count_row& row : before)
    (row.id.is_family() ? rows_ : single).push_back(std::move(row));
  reindex();
  // A family from another table may have been added after some of its members.
  std::erase_if(single, [this](const pattern_count_row& row) {
    const auto family = find_family(row.text);
    if (family) add_lines_of(row, rows_[*family]);
    return family.has_value();
  });
  std::vector<std::string_view> texts(single.size());
  for (std::size_t i = 0; i < single.size(); ++i) texts[i] = single[i].text;
  std::vector<bool> merged(single.size());
  for (const merged_pattern& family : merge_shapes(texts, kinds)) {
    pattern_count_row& row = append(family.id, family.text);
    row.shapes = family.members.size();
    for (const std::size_t member : family.members) {
      add_lines_of(single[member], row);
      merged[member] = true;
    }
  }
  for (std::size_t i = 0; i < single.size(); ++i) {
    if (!merged[i]) rows_.push_back(std::move(single[i]));
  }
  reindex();
}

void shape_table::reindex() {
  index_.clear();
  families_ = {};
  for (std::size_t i = 0; i < rows_.size(); ++i) {
    index_.emplace(rows_[i].id, i);
    if (rows_[i].id.is_family()) families_.add(rows_[i].id);
  }
}

void shape_table::pack(std::string& out) const {
  put_varint(out, ungrouped_);
  put_varint(out, rows_.size());
  for (const pattern_count_row& row : rows_) {
    put_text(out, row.text);
    put_varint(out, row.id.varying);
    put_int(out, static_cast<std::uint8_t>(row.level));
    pack_id(out, row.first);
    pack_id(out, row.last);
    put_text(out, row.example);
    put_varint(out, row.shapes);
    pack_counts(out, row.counts);
  }
}

void shape_table::pack_services(std::string& out) const {
  for (const pattern_count_row& row : rows_) {
    put_varint(out, row.services.size());
    for (const service_lines& one : row.services) {
      put_text(out, one.name);
      put_varint(out, one.lines);
    }
  }
}

void shape_table::pack_for_cache(std::string& out) const {
  pack(out);
  pack_services(out);
}

bool shape_table::add_cached(bytes_reader& in, std::uint32_t span) {
  return add_packed(in, span, 1);
}

bool shape_table::unpack(bytes_reader& in) {
  return add_packed(in, 0, spans_);
}

bool shape_table::add_packed(bytes_reader& in, std::uint32_t first_span, std::uint32_t spans) {
  std::uint64_t ungrouped = 0;
  if (!unpack_counts(in, {&ungrouped, 1})) return false;
  add_ungrouped(ungrouped);
  const std::uint64_t rows = in.take_varint();
  if (rows > (spans == spans_ ? rows_max_ : shapes_counted_max)) return false;
  std::vector<pattern_count_row> read;
  for (std::uint64_t i = 0; i < rows; ++i) {
    auto row = unpack_shape_row(in, spans);
    if (!row) return false;
    read.push_back(std::move(*row));
  }
  const bool with_services = !in.at_end();
  for (pattern_count_row& row : read) {
    if (with_services && !unpack_row_services(in, row)) return false;
    add_row(std::exchange(row, {}), first_span);
  }
  return in.ok();
}

std::size_t shape_table::bytes() const {
  constexpr std::size_t bytes_per_row = 512;  // Assumes a typical text and example.
  return rows_.size() * (bytes_per_row + spans_ * sizeof(std::uint64_t));
}

}  // namespace oklog
