#include "features/changes/counts/service_table.h"

#include <array>
#include <bit>
#include <cmath>
#include <tuple>
#include <utility>

#include "features/changes/counts/sampling.h"
#include "features/changes/counts/skimmed.h"

namespace oklog::changes {
namespace {

constexpr std::uint8_t sample_rank_max = 48;
constexpr std::size_t units_of_service_max = 1024;

std::size_t halved(std::size_t most, unsigned times, std::size_t least) {
  return std::max(most >> times, least);
}

}  // namespace

service_limits::service_limits(unsigned coarseness)
    : shapes(halved(2048, coarseness, 0)),
      error_shapes(std::min<std::size_t>(halved(32'768, coarseness, 2), 4096)),
      fields(std::min<std::size_t>(halved(8192, coarseness, 0), 256)),
      values(std::min<std::size_t>(halved(8192, coarseness, 0), 1024)),
      samples(halved(131'072, coarseness, 8)) {}

std::uint32_t service_table::shape_number(std::string_view text, line_level level) {
  const std::uint32_t number =
      shape_keys_.add(key_.assign(1, static_cast<char>(level)).append(text));
  if (number == shapes_.size()) shapes_.push_back({level});
  return number;
}

std::uint32_t service_table::field_number(fact_kind kind, std::string_view name) {
  key_.assign(1, static_cast<char>(kind)).append(name);
  if (const auto known = field_keys_.find(key_)) return *known;
  if (fields_.size() >= limits_->fields) {
    lacks_values_ = true;
    return absent;
  }
  fields_.push_back({kind});
  return field_keys_.add(key_);
}

std::uint32_t service_table::value_number(std::uint32_t field, std::string_view value) {
  if (field == absent || fields_[field].dropped) return absent;
  field_row& row = fields_[field];
  if (row.values.size() < limits_->values) {
    const std::uint32_t number = row.values.add(value);
    if (row.kind == fact_kind::label) row.of_label.resize(row.values.size());
    return number;
  }
  // At the limit, new field values are ignored, because frequent values appear early. Counts by
  // label must be exact, so a label with too many values is dropped entirely.
  const std::uint32_t number = row.values.find(value).value_or(absent);
  if (number == absent && row.kind == fact_kind::label) drop_field(field);
  return number;
}

void service_table::drop_field(std::uint32_t field) {
  fields_[field] = {fields_[field].kind, true};
  lacks_values_ = true;
}

void service_table::number_facts(std::span<const line_fact> facts, std::vector<item>& items) {
  for (const line_fact& fact : facts) {
    const std::uint32_t field = field_number(fact.kind, fact.name);
    const std::uint32_t value = is_duration(fact.kind) ? std::bit_cast<std::uint32_t>(fact.amount)
                                                       : value_number(field, fact.value);
    if (field != absent && value != absent) items.push_back({field, value});
  }
}

void service_table::count_shape(std::uint32_t shape, std::uint32_t span, std::uint64_t lines) {
  shapes_[shape].lines.add(span, lines);
  all_.lines.add(span, lines);
  if (shapes_[shape].level >= line_level::error) all_.errors.add(span, lines);
}

void service_table::count_labels(std::span<const item> labels, std::uint32_t span,
                                 std::uint64_t lines, std::uint64_t errors) {
  for (const item& label : labels) {
    if (fields_[label.field].dropped) continue;
    line_series& series = fields_[label.field].of_label[label.value];
    series.lines.add(span, lines);
    if (errors > 0) series.errors.add(span, errors);
  }
}

void service_table::count_unit_event(std::string_view text, std::uint32_t span) {
  const std::optional<unit_event> event = unit_event_in(text);
  if (!event) return;
  unit_row events;
  events.at(static_cast<std::size_t>(event->kind)).add(span, 1);
  add_unit(event->unit, events);
}

void service_table::add_unit(std::string_view name, const unit_row& events) {
  if (units_.size() >= units_of_service_max && !units_.contains(name)) {
    lacks_values_ = true;
    return;
  }
  unit_row& ours = units_[std::string(name)];
  for (std::size_t kind = 0; kind < unit_event_kinds; ++kind) ours.at(kind).add(events.at(kind));
}

// Returns how many extra halvings of the sample this pattern's lines survive (three for errors).
unsigned service_table::favour_of(std::uint32_t shape) const {
  return shapes_[shape].level >= line_level::error ? 3 : 0;
}

// Uses priority sampling, in which a line reaches rank r with probability weight / 2^r and then
// represents 2^r lines. The result does not depend on when or where the sample is thinned.
std::optional<service_table::sample> service_table::admit(const ulid& id, std::uint32_t shape,
                                                          std::uint32_t weight) const {
  const std::uint64_t priority = (std::uint64_t{weight} << 32) / ((luck_of(id) >> 32) + 1);
  const auto rank =
      std::min<std::uint64_t>(std::bit_width(priority) - 1 + favour_of(shape), sample_rank_max - 1);
  if (rank < thinning_) return std::nullopt;
  return sample{shape, weight, static_cast<std::uint16_t>(grid_->span_of(id.ms())),
                static_cast<std::uint8_t>(rank)};
}

std::uint64_t service_table::weight_of(const sample& line) const {
  return std::max<std::uint64_t>(line.weight,
                                 std::uint64_t{1} << thinning_ >> favour_of(line.shape));
}

void service_table::add_sample(sample line, std::span<const item> items, bool is_request) {
  line.items = static_cast<std::uint8_t>(items.size());
  samples_.push_back(line);
  items_.insert(items_.end(), items.begin(), items.begin() + line.items);
  if (is_request) shapes_[line.shape].is_access = true;
}

// --- limits

bool service_table::is_crowded() const {
  return samples_.size() > limits_->samples ||
         shapes_.size() > 2 * trimmed_shapes_ + limits_->error_shapes;
}

void service_table::drop_rare_shapes(line_level level, std::size_t most) {
  std::vector<std::tuple<std::uint64_t, std::string_view, std::uint32_t>> ranked;
  for (std::uint32_t i = 0; i < shapes_.size(); ++i) {
    if (shapes_[i].level == level && shape_text(i) != skimmed_shape)
      ranked.emplace_back(shapes_[i].lines.total(), shape_text(i), i);
  }
  if (ranked.size() <= most) return;
  std::ranges::sort(ranked);
  for (std::size_t i = 0; i < ranked.size() - most; ++i)
    shapes_[std::get<2>(ranked[i])].dropped = true;
  lacking_levels_ |= static_cast<std::uint8_t>(1U << static_cast<unsigned>(level));
}

void service_table::trim() {
  for (std::size_t i = 0; i < line_levels; ++i) {
    const auto level = static_cast<line_level>(i);
    drop_rare_shapes(level, level >= line_level::error ? limits_->error_shapes : limits_->shapes);
  }
  for (;; ++thinning_) {
    std::size_t left = 0;
    for_samples([&left](const sample&, std::span<const item>) { ++left; });
    if (left <= limits_->samples - limits_->samples / 8) break;
  }
  for (const field_row& field : fields_)
    lacks_values_ = lacks_values_ || field.values.size() > limits_->values;
  merge(std::exchange(*this, service_table(*grid_, *limits_)));
  trimmed_shapes_ = shapes_.size();
}

std::size_t service_table::bytes() const {
  constexpr std::size_t entry_bytes = 32;
  std::size_t sum = sizeof *this + all_.lines.bytes() + all_.errors.bytes() +
                    shape_keys_.text_bytes() + field_keys_.text_bytes() +
                    std::span(samples_).size_bytes() + std::span(items_).size_bytes();
  for (const pattern_count_row& shape : shapes_) sum += shape.lines.bytes() + entry_bytes;
  for (const field_row& field : fields_) {
    sum += sizeof field + field.values.text_bytes() + field.values.size() * entry_bytes;
    for (const line_series& label : field.of_label)
      sum += label.lines.bytes() + label.errors.bytes();
  }
  for (const auto& [name, events] : units_) {
    sum += name.size() + entry_bytes;
    for (const interval_series& lines : events) sum += lines.bytes();
  }
  return sum;
}

// --- merging

void service_table::merge(const service_table& other) {
  thinning_ = std::max(thinning_, other.thinning_);
  lacking_levels_ |= other.lacking_levels_;
  lacks_values_ = lacks_values_ || other.lacks_values_;
  all_.add(other.all_);
  numbering ours;
  merge_shape_rows(other, ours);
  for (std::uint32_t i = 0; i < other.fields_.size(); ++i)
    merge_field(other.fields_[i], other.field_text(i), ours);
  for (const auto& [name, events] : other.units_) add_unit(name, events);
  other.for_samples(
      [&](const sample& line, std::span<const item> items) { merge_sample(line, items, ours); });
}

void service_table::merge_shape_rows(const service_table& other, numbering& ours) {
  ours.shapes.resize(other.shapes_.size());
  for (std::uint32_t i = 0; i < other.shapes_.size(); ++i) {
    const pattern_count_row& theirs = other.shapes_[i];
    if (theirs.dropped) continue;
    ours.shapes[i] = shape_number(other.shape_text(i), theirs.level);
    pattern_count_row& shape = shapes_[ours.shapes[i]];
    shape.is_access = shape.is_access || theirs.is_access;
    shape.lines.add(theirs.lines);
  }
}

void service_table::merge_field(const field_row& theirs, std::string_view name, numbering& ours) {
  const std::uint32_t field = field_number(theirs.kind, name);
  if (field != absent && theirs.dropped) drop_field(field);
  for (std::uint32_t i = 0; i < theirs.values.size(); ++i) {
    const std::uint32_t value = ours.values.emplace_back(value_number(field, theirs.values[i]));
    if (theirs.kind == fact_kind::label && value != absent)
      fields_[field].of_label[value].add(theirs.of_label[i]);
  }
  ours.fields.push_back(field);
  ours.first_values.push_back(ours.values.size());
}

[[gnu::flatten]] bool service_table::merge_sample(sample line, std::span<const item> items,
                                                  const numbering& ours) {
  if (line.rank < thinning_) return true;
  line.shape = ours.shapes[line.shape];
  line.items = 0;
  for (item one : items) {
    const std::uint32_t theirs = std::exchange(one.field, ours.fields[one.field]);
    if (one.field == absent || fields_[one.field].dropped) continue;
    if (is_duration(fields_[one.field].kind)) {
      const auto amount = std::bit_cast<float>(one.value);
      if (!std::isfinite(amount) || amount < 0) return false;
    } else {
      const std::size_t at = ours.first_values[theirs] + one.value;
      if (at >= ours.first_values[theirs + 1]) return false;
      one.value = ours.values[at];
    }
    if (one.value == absent) continue;
    items_.push_back(one);
    ++line.items;
  }
  samples_.push_back(line);
  return true;
}

// --- packing

void service_table::pack(std::string& out) const {
  put_int(out, thinning_);
  put_int(out, lacking_levels_);
  put_varint(out, lacks_values_ ? 1 : 0);
  all_.lines.pack(*grid_, out);
  all_.errors.pack(*grid_, out);
  put_varint(out, shapes_.size());
  for (std::uint32_t i = 0; i < shapes_.size(); ++i) {
    put_varint(out,
               2 * static_cast<std::uint64_t>(shapes_[i].level) + (shapes_[i].is_access ? 1 : 0));
    put_text(out, shape_text(i));
    shapes_[i].lines.pack(*grid_, out);
  }
  put_varint(out, fields_.size());
  for (std::uint32_t i = 0; i < fields_.size(); ++i) {
    const field_row& field = fields_[i];
    put_varint(out, 2 * static_cast<std::uint64_t>(field.kind) + (field.dropped ? 1 : 0));
    put_text(out, field_text(i));
    put_varint(out, field.values.size());
    for (std::uint32_t value = 0; value < field.values.size(); ++value) {
      put_text(out, field.values[value]);
      if (field.kind != fact_kind::label) continue;
      field.of_label[value].lines.pack(*grid_, out);
      field.of_label[value].errors.pack(*grid_, out);
    }
  }
  put_varint(out, units_.size());
  for (const auto& [name, events] : units_) {
    put_text(out, name);
    for (const interval_series& lines : events) lines.pack(*grid_, out);
  }
  pack_samples(out);
}

// A zero ends the list of samples and each list of items, so each entry's first number has 1 added.
[[gnu::flatten]] void service_table::pack_samples(std::string& out) const {
  std::uint64_t span = 0;
  for_samples([&](const sample& line, std::span<const item> items) {
    put_varint(out, line.shape + 1);
    put_varint(out, zigzag(static_cast<std::int64_t>(grid_->first + line.span - span)));
    span = grid_->first + line.span;
    put_varint(out, line.weight);
    put_varint(out, line.rank);
    for (const item& one : items) {
      if (fields_[one.field].dropped) continue;
      put_varint(out, one.field + 1);
      put_varint(out, one.value);
    }
    put_varint(out, 0);
  });
  put_varint(out, 0);
}

bool service_table::unpack(bytes_reader& in) {
  thinning_ = std::max(thinning_, in.take_int<std::uint8_t>());
  lacking_levels_ |= in.take_int<std::uint8_t>();
  lacks_values_ = in.take_varint() != 0 || lacks_values_;
  if (thinning_ > sample_rank_max || lacking_levels_ >> line_levels != 0) return false;
  numbering ours;
  if (!all_.lines.unpack(*grid_, in) || !all_.errors.unpack(*grid_, in) || !unpack_shapes(in, ours))
    return false;
  for (std::uint64_t left = in.take_varint(); left > 0; --left) {
    if (!unpack_field(in, ours)) return false;
  }
  if (!unpack_units(in)) return false;
  for (std::uint64_t span = 0; bytes_reader(in).take_varint() != 0;) {
    if (!unpack_sample(in, ours, span)) return false;
  }
  in.take_varint();
  return in.ok();
}

bool service_table::unpack_shapes(bytes_reader& in, numbering& ours) {
  for (std::uint64_t left = in.take_varint(); left > 0; --left) {
    const std::uint64_t flags = in.take_varint();
    const std::string_view text = take_text(in);
    if (flags / 2 >= line_levels || text.size() > shape_bytes_max) return false;
    ours.shapes.push_back(shape_number(text, static_cast<line_level>(flags / 2)));
    pattern_count_row& shape = shapes_[ours.shapes.back()];
    shape.is_access = shape.is_access || flags % 2 != 0;
    if (!shape.lines.unpack(*grid_, in)) return false;
  }
  return true;
}

bool service_table::unpack_field(bytes_reader& in, numbering& ours) {
  const std::uint64_t flags = in.take_varint();
  if (flags / 2 > static_cast<std::uint64_t>(fact_kind::bare_duration)) return false;
  const auto kind = static_cast<fact_kind>(flags / 2);
  const std::uint32_t field = field_number(kind, take_text(in));
  if (field != absent && flags % 2 != 0) drop_field(field);
  for (std::uint64_t left = in.take_varint(); left > 0 && in.ok(); --left) {
    const std::uint32_t value = ours.values.emplace_back(value_number(field, take_text(in)));
    if (kind != fact_kind::label) continue;
    line_series unwanted;
    line_series& series = value == absent ? unwanted : fields_[field].of_label[value];
    if (!series.lines.unpack(*grid_, in) || !series.errors.unpack(*grid_, in)) return false;
  }
  ours.fields.push_back(field);
  ours.first_values.push_back(ours.values.size());
  return in.ok();
}

bool service_table::unpack_units(bytes_reader& in) {
  for (std::uint64_t left = in.take_varint(); left > 0; --left) {
    const std::string_view name = take_text(in);
    unit_row events;
    for (interval_series& lines : events) {
      if (!lines.unpack(*grid_, in)) return false;
    }
    add_unit(name, events);
  }
  return in.ok();
}

[[gnu::flatten]] bool service_table::unpack_sample(bytes_reader& in, const numbering& ours,
                                                   std::uint64_t& span) {
  const std::uint64_t shape = in.take_varint() - 1;
  span += static_cast<std::uint64_t>(unzigzag(in.take_varint()));
  const auto weight = static_cast<std::uint32_t>(in.take_varint());
  const std::uint64_t rank = in.take_varint();
  if (shape >= ours.shapes.size() || span - grid_->first >= grid_->spans() ||
      rank >= sample_rank_max)
    return false;
  thread_local std::array<item, 255> items;
  std::size_t size = 0;
  while (const std::uint64_t field = in.take_varint()) {
    if (field > ours.fields.size() || size == items.size()) return false;
    items[size++] = {static_cast<std::uint32_t>(field - 1),
                     static_cast<std::uint32_t>(in.take_varint())};
  }
  const sample line{static_cast<std::uint32_t>(shape), weight,
                    static_cast<std::uint16_t>(span - grid_->first),
                    static_cast<std::uint8_t>(rank)};
  return merge_sample(line, std::span(items).first(size), ours);
}

}  // namespace oklog::changes
