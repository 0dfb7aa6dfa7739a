#include "features/changes/counts/service_overview.h"

#include <bit>
#include <numeric>
#include <tuple>

#include "oklog/base/text.h"

namespace oklog::changes {
namespace {

// Sorts rows by key, because results must not depend on the order in which rows were added.
std::vector<std::uint32_t> numbers_by_key(const value_dictionary& keys) {
  std::vector<std::uint32_t> numbers(keys.size());
  std::iota(numbers.begin(), numbers.end(), 0U);
  std::ranges::sort(numbers, {}, [&keys](std::uint32_t n) { return keys[n]; });
  return numbers;
}

// "GET /users/<*> 200"
bool is_request_shape(std::string_view shape) {
  const auto is_capital = [](char c) { return c >= 'A' && c <= 'Z'; };
  return std::ranges::all_of(take_until(shape, ' '), is_capital) &&
         take_until(shape, ' ').starts_with('/') && all_digits(shape.substr(0, 3));
}

}  // namespace

void service_overview::append(const service_table& table, std::string name, std::size_t values_max,
                              overview& all) {
  service_overview maker(table, all);
  service_counts& out = maker.out_;
  out.name = std::move(name);
  out.lines = table.all_.lines.spread(*table.grid_);
  out.errors = table.all_.errors.spread(*table.grid_);
  out.sampled.resize(all.spans);
  out.lacks_shapes = table.lacking_levels_ != 0;
  if (out.lacks_shapes)
    out.lacking_level = static_cast<line_level>(std::bit_width(table.lacking_levels_) - 1);
  all.coarse = all.coarse || out.lacks_shapes || table.lacks_values_;
  for (const auto& [unit, events] : table.units_) {
    unit_counts& counts = out.units.emplace_back();
    counts.name = unit;
    for (std::size_t kind = 0; kind < unit_event_kinds; ++kind)
      counts.lines.at(kind) = events.at(kind).spread(*table.grid_);
  }
  maker.add_shapes();
  maker.add_values(values_max);
  maker.add_durations();
  maker.add_samples();
}

void service_overview::add_shapes() {
  shapes_.resize(table_.shapes_.size());
  for (const std::uint32_t number : numbers_by_key(table_.shape_keys_)) {
    const service_table::pattern_count_row& row = table_.shapes_[number];
    const std::string_view text = table_.shape_text(number);
    shapes_[number] = static_cast<std::uint32_t>(out_.shapes.size());
    out_.shapes.push_back({id_of_shape(text), std::string(text), row.level,
                           row.is_access || is_request_shape(text),
                           row.lines.spread(*table_.grid_)});
  }
}

// If a field has many values, skips those that appear in only a few lines. This excludes IDs.
std::vector<service_overview::counted_value> service_overview::repeated_values() {
  constexpr std::size_t few_values = 20;
  constexpr std::uint64_t samples_min = 10;
  std::vector<std::vector<counted_value>> of_field(table_.fields_.size());
  for (std::uint32_t field = 0; field < of_field.size(); ++field) {
    const std::uint32_t size = table_.fields_[field].values.size();
    values_.emplace_back(size, service_table::absent);
    for (std::uint32_t value = 0; value < size; ++value)
      of_field[field].push_back({field, value, 0});
  }
  table_.for_samples([&](const auto&, std::span<const service_table::item> items) {
    for (const service_table::item& one : items) {
      if (one.value < of_field[one.field].size()) ++of_field[one.field][one.value].samples;
    }
  });
  std::vector<counted_value> all;
  for (const std::uint32_t field : numbers_by_key(table_.field_keys_)) {
    const service_table::field_row& row = table_.fields_[field];
    std::vector<counted_value>& values = of_field[field];
    for (std::size_t i = 0; i < row.of_label.size(); ++i)
      values[i].samples = row.of_label[i].lines.total();
    const std::uint64_t least = values.size() > few_values ? samples_min : 1;
    std::erase_if(values, [least](const counted_value& v) { return v.samples < least; });
    // Set `coarse` only if the values repeat. A field that overflows with unique IDs loses nothing.
    const bool is_full = row.values.size() >= table_.limits_->values;
    all_.coarse = all_.coarse || (is_full && values.size() > row.values.size() / 2);
    std::ranges::sort(values, {}, [&](const counted_value& v) {
      return std::pair(~v.samples, row.values[v.value]);
    });
    for (std::size_t i = 0; i < values.size(); ++i) all.emplace_back(values[i]).rank = i;
  }
  return all;
}

void service_overview::add_values(std::size_t values_max) {
  std::vector<counted_value> chosen = repeated_values();
  if (chosen.size() > values_max) {
    std::ranges::stable_sort(chosen, {}, &counted_value::rank);
    chosen.resize(values_max);
    all_.coarse = true;
  }
  std::ranges::stable_sort(chosen, {}, [this](const counted_value& v) {
    return std::pair(table_.field_text(v.field), table_.fields_[v.field].values[v.value]);
  });
  const line_series none;
  for (const counted_value& v : chosen) {
    const service_table::field_row& row = table_.fields_[v.field];
    const bool is_label = row.kind == fact_kind::label;
    const line_series& series = is_label ? row.of_label[v.value] : none;
    values_[v.field][v.value] = static_cast<std::uint32_t>(out_.values.size());
    out_.values.push_back(
        {std::string(table_.field_text(v.field)), std::string(row.values[v.value]), is_label,
         series.lines.spread(*table_.grid_), series.errors.spread(*table_.grid_)});
  }
}

void service_overview::add_durations() {
  constexpr std::size_t durations_max = 16;
  durations_.assign(table_.fields_.size(), service_table::absent);
  for (const std::uint32_t field : numbers_by_key(table_.field_keys_)) {
    if (!is_duration(table_.fields_[field].kind)) continue;
    if (out_.durations.size() == durations_max) {
      all_.coarse = true;
      return;
    }
    durations_[field] = static_cast<std::uint32_t>(out_.durations.size());
    duration_counts& timed = out_.durations.emplace_back();
    timed.name = table_.field_text(field);
    timed.extract = extract_for(timed.name);
    timed.has_unit = table_.fields_[field].kind == fact_kind::duration;
    timed.unit_seconds = timed.has_unit ? 1 : unit_of_name(timed.name);
    timed.by_value.resize(out_.values.size());
  }
}

void service_overview::add_samples() {
  using located = std::pair<const service_table::sample*, const service_table::item*>;
  std::vector<std::vector<located>> of_span(all_.spans);
  table_.for_samples(
      [&](const auto& line, auto items) { of_span[line.span].emplace_back(&line, items.data()); });
  for (const std::vector<located>& some : of_span) {
    for (const auto& [line, items] : some) add_sample(*line, {items, line->items});
  }
}

void service_overview::add_sample(const service_table::sample& line,
                                  std::span<const service_table::item> items) {
  const std::uint64_t weight = table_.weight_of(line);
  const bool is_error = table_.shapes_[line.shape].level >= line_level::error;
  all_.sampled = all_.sampled || weight > 1;
  ++out_.sampled[line.span];
  of_line_.clear();
  for (const service_table::item& one : items) {
    if (one.value >= values_[one.field].size()) continue;
    const std::uint32_t index = values_[one.field][one.value];
    if (index == service_table::absent || std::ranges::count(of_line_, index) > 0) continue;
    of_line_.push_back(index);
    field_counts& value = out_.values[index];
    if (value.is_label) continue;
    value.lines[line.span] += weight;
    if (is_error) value.errors[line.span] += weight;
  }
  for (const service_table::item& one : items) {
    if (durations_[one.field] == service_table::absent) continue;
    duration_counts& timed = out_.durations[durations_[one.field]];
    for (const std::uint32_t value : of_line_)
      timed.by_value[value].push_back(static_cast<std::uint32_t>(timed.measures.size()));
    timed.measures.push_back({line.span, shapes_[line.shape], std::bit_cast<float>(one.value),
                              static_cast<float>(weight)});
  }
}

}  // namespace oklog::changes
