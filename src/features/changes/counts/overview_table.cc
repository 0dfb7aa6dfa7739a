#include "features/changes/counts/overview_table.h"

#include <array>
#include <bit>
#include <utility>

#include "features/changes/counts/dated_names.h"
#include "features/changes/counts/service_overview.h"
#include "features/changes/counts/skimmed.h"

namespace oklog::changes {
namespace {

constexpr unsigned coarseness_max = 14;
constexpr std::size_t guessed_row_bytes = 256;

using line_items = std::vector<service_table::item>;

void sample_text(service_table& to, const std::optional<service_table::sample>& line,
                 std::string_view text, const label_set* labels, const line_items& of_labels,
                 const format_choice& formats) {
  thread_local fact_reader reader;
  thread_local line_items items;
  if (!line) return;
  const std::span<const line_fact> facts = reader.read(text, labels, formats);
  items.clear();
  // Labels are counted separately, so a sample keeps them only to attribute its durations to them.
  if (std::ranges::any_of(facts, is_duration, &line_fact::kind)) items = of_labels;
  to.number_facts(facts, items);
  to.add_sample(*line, items, reader.is_request());
}

// Calls fn(span, begin, end) with the range of lines in each time bucket.
template <class Fn>
void for_block_spans(const shaped_lines& block, const interval_grid& grid, const Fn& fn) {
  const auto& lines = block.lines;
  for (auto at = lines.begin(); at != lines.end();) {
    const std::uint32_t span = grid.span_of(at->id.ms());
    const auto end = std::partition_point(
        at, lines.end(), [&](const auto& l) { return grid.span_of(l.id.ms()) == span; });
    fn(span, static_cast<std::uint32_t>(at - lines.begin()),
       static_cast<std::uint32_t>(end - lines.begin()));
    at = end;
  }
}

// Groups the lines of one block by service, pattern and level, for sampling and counting.
class block_census {
 public:
  block_census(const shaped_lines& block, const interval_grid& grid);

  std::vector<picked_line> pick(sample_rate rate) const;
  // The next three methods must be called in this order.
  template <class Find>
  void choose_tables(const Find& table_of);
  void count();
  void add_sample(const picked_line& picked, std::string_view text, const format_choice& formats);

 private:
  struct kind {
    std::uint32_t service;
    masked_line shape;
    std::uint32_t lines = 0;
    std::uint32_t number = 0;  // The pattern's index in the service's table.
    bool reports_unit = false;  // True if the lines may be unit events.
    bool is_error() const { return shape.level >= line_level::error; }
  };
  struct source {
    std::uint32_t service;
    line_items labels = {};
    std::uint32_t lines = 0;  // The line count in the current time bucket.
    std::uint32_t errors = 0;
  };

  const shaped_lines& block_;
  const interval_grid& grid_;
  value_dictionary services_;
  std::vector<service_table*> tables_;
  std::vector<source> sources_;
  std::vector<kind> kinds_;
  std::vector<std::uint32_t> kind_of_;  // The index into `kinds_` for each line.
};

block_census::block_census(const shaped_lines& block, const interval_grid& grid)
    : block_(block), grid_(grid) {
  for (const shaped_lines::source& s : block.sources)
    sources_.push_back({services_.add(s.service)});
  std::map<std::tuple<std::uint32_t, std::uint32_t, line_level>, std::uint32_t> numbers;
  std::vector<std::uint32_t> recent(block.shapes.size(), service_table::absent);
  kind_of_.reserve(block.lines.size());
  for (const shaped_lines::line& line : block.lines) {
    const std::uint32_t service = sources_[line.source].service;
    const line_level level = block.level_of(line);
    std::uint32_t& k = recent[line.shape];
    if (k == service_table::absent || kinds_[k].service != service ||
        kinds_[k].shape.level != level) {
      k = numbers.try_emplace({line.shape, service, level}, kinds_.size()).first->second;
      if (k == kinds_.size()) {
        kinds_.push_back({service, {block.shapes[line.shape].text, level}});
        kinds_.back().reports_unit = !block.skimmed && may_be_unit_event(kinds_.back().shape.text);
      }
    }
    ++kinds_[k].lines;
    kind_of_.push_back(k);
  }
}

// Errors and rare patterns are sampled separately, so that common lines do not crowd them out.
// All unit events are read, because only their text has the unit's name.
std::vector<picked_line> block_census::pick(sample_rate rate) const {
  constexpr std::uint32_t rare_share = 100;
  constexpr std::size_t groups_of_service = 3;
  std::vector<std::uint32_t> of_service(services_.size());
  for (const kind& k : kinds_) of_service[k.service] += k.lines;
  std::vector<std::vector<std::uint32_t>> groups(groups_of_service * services_.size());
  std::vector<std::vector<std::uint32_t>*> group_of;
  std::vector<std::uint32_t> unit_events;
  for (const kind& k : kinds_) {
    const std::size_t by_share = k.lines <= of_service[k.service] / rare_share ? 1 : 2;
    const std::size_t group = groups_of_service * k.service + (k.is_error() ? 0 : by_share);
    group_of.push_back(k.reports_unit ? &unit_events : &groups[group]);
  }
  const sample_rate of_few{rate.one_in, (rate.at_least + 3) / 4};
  std::vector<picked_line> picked;
  for_block_spans(block_, grid_, [&](std::uint32_t, std::uint32_t begin, std::uint32_t end) {
    for (std::uint32_t i = begin; i < end; ++i) group_of[kind_of_[i]]->push_back(i);
    for (std::size_t i = 0; i < groups.size(); ++i) {
      pick_lines(block_, groups[i], i % groups_of_service == 2 ? rate : of_few, picked);
      groups[i].clear();
    }
  });
  for (const std::uint32_t index : unit_events) picked.push_back({index});
  return picked;
}

template <class Find>
void block_census::choose_tables(const Find& table_of) {
  tables_.resize(services_.size());
  for (kind& k : kinds_) {
    if (tables_[k.service] == nullptr) tables_[k.service] = table_of(services_[k.service]);
    k.number = tables_[k.service]->shape_number(block_.skimmed ? skimmed_shape : k.shape.text,
                                                k.shape.level);
  }
  for (std::size_t i = 0; i < sources_.size(); ++i) {
    if (service_table* const table = tables_[sources_[i].service]) {
      table->number_facts(facts_of_labels(block_.sources[i].origin.labels), sources_[i].labels);
    }
  }
}

void block_census::count() {
  std::vector<std::uint32_t> lines(kinds_.size());
  for_block_spans(block_, grid_, [&](std::uint32_t span, std::uint32_t begin, std::uint32_t end) {
    for (std::uint32_t i = begin; i < end; ++i) {
      source& from = sources_[block_.lines[i].source];
      ++lines[kind_of_[i]];
      ++from.lines;
      from.errors += kinds_[kind_of_[i]].is_error() ? 1 : 0;
    }
    for (std::size_t k = 0; k < kinds_.size(); ++k) {
      if (lines[k] > 0)
        tables_[kinds_[k].service]->count_shape(kinds_[k].number, span, std::exchange(lines[k], 0));
    }
    for (source& s : sources_) {
      if (s.lines > 0) tables_[s.service]->count_labels(s.labels, span, s.lines, s.errors);
      s.lines = s.errors = 0;
    }
  });
}

void block_census::add_sample(const picked_line& picked, std::string_view text,
                              const format_choice& formats) {
  const shaped_lines::line& line = block_.lines[picked.index];
  const kind& k = kinds_[kind_of_[picked.index]];
  service_table& table = *tables_[k.service];
  if (k.reports_unit) table.count_unit_event(text, grid_.span_of(line.id.ms()));
  sample_text(table, table.admit(line.id, k.number, picked.weight), text,
              block_.sources[line.source].origin.labels, sources_[line.source].labels, formats);
}

}  // namespace

service_table& overview_table::service(std::string_view name) {
  const auto known = services_.find(name);
  if (known != services_.end()) return known->second;
  return services_.try_emplace(std::string(name), asked_->grid(), limits_).first->second;
}

void overview_table::add_line(const counted_line& line) {
  thread_local field_reader reader;
  thread_local line_items labels;
  const record_view& r = line.record;
  const shaped_lines::source source = source_of(origin_of(r), r.text, reader, asked_->formats());
  service_table& to = service(source.service);
  const masked_line shape = reader.shape(r.text);
  const line_level level = source.level.value_or(shape.level);
  const std::uint32_t number = to.shape_number(shape.text, level);
  const std::uint32_t span = asked_->grid().span_of(r.id.ms());
  labels.clear();
  to.number_facts(facts_of_labels(source.origin.labels), labels);
  to.count_shape(number, span, 1);
  to.count_labels(labels, span, 1, level >= line_level::error ? 1 : 0);
  if (may_be_unit_event(shape.text)) to.count_unit_event(r.text, span);
  sample_text(to, to.admit(r.id, number, 1), r.text, source.origin.labels, labels,
              asked_->formats());
  note_growth(guessed_row_bytes);
}

result<> overview_table::add_block(const shaped_lines& block) {
  block_census census(block, asked_->grid());
  std::vector<picked_line> picked;
  shaped_lines::texts texts;
  if (!block.skimmed) {
    picked = census.pick(asked_->rate_at(block.last_ms));
    TRY_LET(texts, read_picked(block, picked));
  }
  census.choose_tables([this](std::string_view name) { return &service(name); });
  census.count();
  for (std::size_t i = 0; i < picked.size(); ++i)
    census.add_sample(picked[i], texts[i], asked_->formats());
  note_growth((picked.size() + block.shapes.size()) * guessed_row_bytes);
  return {};
}

bool overview_table::has_room_for(std::string_view service) const {
  return std::countr_zero(xxh3_64(service)) >= service_zeros_;
}

void overview_table::note_growth(std::size_t bytes) {
  unmeasured_ += bytes;
  if (unmeasured_ < bytes_max_ / 32 && services_.size() <= 2 * overview_services_max) return;
  for (;; ++service_zeros_) {
    std::erase_if(services_, [this](const auto& one) { return !has_room_for(one.first); });
    if (services_.size() <= overview_services_max) break;
  }
  for (auto& [name, table] : services_) {
    if (table.is_crowded()) table.trim();
  }
  for (measure(); measured_ > bytes_max_ && coarseness_ < coarseness_max; measure()) {
    limits_ = service_limits(++coarseness_);
    for (auto& [name, table] : services_) table.trim();
  }
}

void overview_table::measure() {
  measured_ = unmeasured_ = 0;
  for (const auto& [name, table] : services_) measured_ += name.size() + table.bytes();
}

void overview_table::merge(const aggregate& table) {
  const auto& other = static_cast<const overview_table&>(table);
  service_zeros_ = std::max(service_zeros_, other.service_zeros_);
  for (const auto& [name, theirs] : other.services_) {
    service(name).merge(theirs);
    note_growth(theirs.bytes());
  }
}

void overview_table::pack(std::string& out) const {
  put_int(out, service_zeros_);
  put_varint(out, services_.size());
  for (const auto& [name, table] : services_) {
    put_text(out, name);
    table.pack(out);
  }
}

bool overview_table::unpack(bytes_reader& in) {
  constexpr std::size_t unpacked_larger_by = 4;
  service_zeros_ = std::max(service_zeros_, in.take_int<std::uint8_t>());
  for (std::uint64_t left = in.take_varint(); left > 0; --left) {
    const std::size_t before = in.left();
    if (!service(take_text(in)).unpack(in)) return false;
    note_growth((before - in.left()) * unpacked_larger_by);
  }
  return in.ok();
}

overview overview_table::to_overview() const {
  constexpr std::size_t values_max = 16'000;
  constexpr std::size_t service_values_max = 2000;
  const interval_grid& grid = asked_->grid();
  overview all;
  all.begin_ms = grid.begin_ms();
  all.step_ms = grid.step_ms;
  all.end_ms = grid.end_ms;
  all.spans = grid.spans();
  all.range_begin = static_cast<std::uint32_t>(grid.range_first - grid.first);
  all.coarse = service_zeros_ > 0;
  std::map<std::string, std::vector<std::string>> files;
  for (const auto& [name, table] : services_) {
    if (has_room_for(name)) files[without_dates(name)].push_back(name);
  }
  for (const auto& [undated, names] : files) {
    const std::size_t most = std::min(values_max / services_.size(), service_values_max);
    if (names.size() == 1) {
      service_overview::append(services_.at(names.front()), names.front(), most, all);
      continue;
    }
    service_table merged(grid, limits_);
    for (const std::string& name : names) merged.merge(services_.at(name));
    service_overview::append(merged, undated, most, all);
    all.services.back().name_regex = regex_for_any_date(names.back());
  }
  std::ranges::sort(all.services, {}, &service_counts::name);
  return all;
}

}  // namespace oklog::changes
