// These access paths give a block table, such as those of `oklog changes`, all matches of a block.
#include <algorithm>

#include "oklog/base/text.h"
#include "oklog/columns/encoder.h"
#include "oklog/segment/block_streams.h"
#include "store/scan/block_pattern_counts.h"
#include "store/scan/columns/column_field.h"
#include "store/scan/columns/column_shapes.h"
#include "store/scan/paths/shaped_block.h"
#include "store/scan/series/block_levels.h"

namespace oklog {
namespace {

using maybe_declined = std::optional<decline_reason>;

const field_name& stated_service() {
  static const field_name name(service_name_label);
  return name;
}

// Sets `out` to the service that each line names, if any does. Returns false if the text is needed.
result<bool> read_stated_services(columns::reader& block, column_field& field,
                                  std::vector<std::string_view>& out) {
  TRY(field.read(block, stated_service()));
  for (const field_part& part : field.parts()) {
    if (part.shape != field_layout::coded) return false;
    TRY_LET(const auto entries, field.entries(part));
    TRY_LET(const auto codes, field.codes(part));
    TRY_LET(const auto lines, field.lines(part));
    out.resize(block.lines());
    for (std::size_t i = 0; i < codes.size(); ++i) {
      if (!entries[codes[i]].missing) out[lines[i]] = entries[codes[i]].text;
    }
  }
  return true;
}

// Returns false if no line of a template block has a field that names its service.
result<bool> may_name_services(columns::reader& block) {
  static const word_finder word({stated_service().last_part()}, false);
  std::vector<columns::word_mark> marks;
  TRY(block.find_word(word, marks));
  return std::ranges::any_of(marks, [](auto mark) { return mark != columns::word_mark::no; });
}

bool cuts_no_second(const block_ref& ref, const key_range& wanted) {
  const auto second_of = [](const ulid& id) { return id.ms() / 1000 * 1000; };
  return (wanted.first.ms() < second_of(ref.min) ||
          wanted.first == ulid::lowest(second_of(wanted.first))) &&
         (ref.max <= wanted.last || wanted.last == ulid::highest(second_of(wanted.last) + 999));
}

}  // namespace

shaped_block::shaped_block(block_view& view, const chosen_runs& runs)
    : view_(view),
      runs_(runs),
      level_("level", extraction().with_formats(view.q.extracted.formats())) {
  constexpr std::size_t streams_expected = 256;
  recent_.reserve(streams_expected);
  block_.last_ms = std::min(view.ref().max, view.wanted.last).ms();
  for (const std::string& topic : runs.ids.topics) totals_.push_back({topic, 0, 0});
}

scan_batch shaped_block::batch() {
  if (block_.lines.empty()) return {};
  if (totals_.size() == 1) totals_.front().lines = block_.lines.size();
  return {totals_, &block_};
}

std::uint32_t shaped_block::source_of_stream(std::uint32_t topic, std::uint64_t stream) {
  return recent_.get(topic, static_cast<std::int64_t>(stream), [&] {
    const auto [at, fresh] = streams_.try_emplace({topic, stream});
    if (!fresh) return at->second;
    const std::string& name = runs_.ids.topics[topic];
    const stream_labels* const labels = runs_.choice.labels.get();
    const labels_ptr* const known = labels != nullptr ? labels->find(name, stream) : nullptr;
    const record_origin origin{name, known != nullptr ? known->get() : nullptr};
    return at->second = add_source(source_of(origin, {}, reader_));
  });
}

// Returns the source for a line of the source `number` that names its own service.
std::uint32_t shaped_block::with_service(std::uint32_t number, std::string_view service) {
  const auto [at, fresh] = stated_.try_emplace({number, std::string(service)}, number);
  shaped_lines::source source = block_.sources[number];
  source.service = cut_value(service);
  if (fresh && reader_.find(stated_service(), source.origin).there != truth::yes)
    at->second = add_source(source);
  return at->second;
}

// Returns the source for a line of the source `number`, with the level that its log format gives.
std::uint32_t shaped_block::with_format_level(std::uint32_t number, std::string_view text) {
  shaped_lines::source source = block_.sources[number];
  const log_format* const format = source.level ? nullptr : level_.format_for(source.origin.labels);
  if (format == nullptr || !format->read(text, entry_, level_.name())) return number;
  if (entry_.level == line_level::none) return number;
  source.level = entry_.level;
  const auto [at, fresh] = levelled_.try_emplace({number, entry_.level});
  return fresh ? at->second = add_source(source) : at->second;
}

// Only the levels come from the text, so the table can still sample or skim the lines.
result<> shaped_block::read_format_levels() {
  if (!runs_.choice.has_format_levels || numbers_.empty()) return {};
  TRY(view_.text());
  TRY_LET(const oklog::batch records, view_.records());
  std::uint32_t number = 0;
  std::size_t next = 0;
  records.for_each([&](const record_view& r) {
    if (next == numbers_.size() || numbers_[next] != number++) return;
    shaped_lines::line& line = block_.lines[next++];
    line.source = with_format_level(line.source, r.text);
  });
  return {};
}

std::uint32_t shaped_block::add_source(shaped_lines::source source) {
  source.service = services_.emplace_back(source.service);
  block_.sources.push_back(source);
  return static_cast<std::uint32_t>(block_.sources.size() - 1);
}

// Lists the lines of the wanted seconds, with approximate IDs.
result<> shaped_block::list_by_seconds(std::string_view head) {
  std::vector<std::uint32_t> sources;
  for (const id_run& run : runs_.ids.runs) sources.push_back(source_of_stream(0, run.stream));
  TRY_LET(const auto seconds, decode_seconds(head));
  TRY_LET(const auto streams, decode_stream_numbers(head));
  numbers_.resize(streams.size());
  block_.lines.resize(streams.size());
  const std::uint64_t salt = xxh3_64(head);
  std::size_t size = 0;
  std::uint32_t line = 0;
  for (const second_lines& second : seconds) {
    const ulid begin = ulid::lowest(second.ms);
    if (!view_.wanted.holds(begin)) line = second.end;
    for (; line < second.end; ++line, ++size) {
      numbers_[size] = line;
      block_.lines[size] = {{begin.hi, salt + line}, sources[streams[line]]};
    }
  }
  numbers_.resize(size);
  block_.lines.resize(size);
  return {};
}

// Uses the levels of the lines as their shapes. Returns false if the block does not store them.
result<bool> shaped_block::skim_levels(std::string_view head) {
  std::vector<line_level> levels;
  TRY_LET(const bool in_columns, view_.has_field_columns());
  if (in_columns) {
    TRY_LET(columns::reader* const reader, view_.columns().block().open());
    if (std::ranges::count(reader->columns(), service_name_label, &columns::column_info::name) > 0)
      return false;
    TRY(read_levels(*reader, levels));
  } else {
    TRY_LET(const auto has_levels, read_stored_levels(head, view_.ref().records, levels));
    if (!has_levels) return false;
  }
  for (std::size_t i = 0; i < line_levels; ++i)
    block_.shapes.push_back({{}, static_cast<line_level>(i)});
  for (std::size_t i = 0; i < numbers_.size(); ++i)
    block_.lines[i].shape = static_cast<std::uint32_t>(levels[numbers_[i]]);
  return true;
}

// Adds the shapes and services of the listed lines from the block's columns.
result<maybe_declined> shaped_block::read_shapes() {
  if (!view_.ref().columnar) return maybe_declined(decline_reason::needs_text);
  if (runs_.choice.has_csv_columns) return maybe_declined(decline_reason::csv_columns);
  TRY_LET(columns::reader* const reader, view_.open_for_patterns());
  if (reader == nullptr) return maybe_declined(decline_reason::needs_text);
  column_field field;
  std::vector<std::string_view> services;
  if (reader->rules() == columns::template_rules) {
    TRY_LET(const bool names_services, may_name_services(*reader));
    if (names_services) return maybe_declined(decline_reason::needs_text);
    view_.stats.profile.note(shortcut::template_patterns, 1);
  } else {
    TRY_LET(const bool has_services, read_stated_services(*reader, field, services));
    if (!has_services) return maybe_declined(decline_reason::too_many_values);
  }
  TRY_LET(encoded_, shapes_of_selected(view_.ref(), *reader, numbers_));
  if (!encoded_) return maybe_declined(decline_reason::needs_text);
  const std::vector<std::uint32_t> shapes = block_pattern_counts(*encoded_).list(block_.shapes);
  for (std::size_t i = 0; i < numbers_.size(); ++i) {
    shaped_lines::line& line = block_.lines[i];
    line.shape = shapes[numbers_[i]];
    if (!services.empty() && !services[numbers_[i]].empty())
      line.source = with_service(line.source, services[numbers_[i]]);
  }
  block_.read = [this, reader](std::span<const std::uint32_t> some) -> result<shaped_lines::texts> {
    std::vector<std::uint32_t> lines(some.size());
    std::ranges::transform(some, lines.begin(), [&](std::uint32_t i) { return numbers_[i]; });
    TRY(reader->some_lines(lines, text_));
    shaped_lines::texts texts(lines.size());
    std::string_view rest = text_;
    for (std::string_view& line : texts) line = take_until(rest, '\n');
    return texts;
  };
  TRY(read_format_levels());
  return maybe_declined();
}

result<maybe_declined> shaped_block::fill_without_ids(const block_question& asked) {
  TRY_LET(const std::string_view head, view_.header());
  TRY(list_by_seconds(head));
  if (!numbers_.empty() && asked.may_skim(view_.ref().min.ms(), view_.ref().max.ms())) {
    TRY_LET(block_.skimmed, skim_levels(head));
  }
  if (!numbers_.empty() && !block_.skimmed) return read_shapes();
  TRY(read_format_levels());
  return maybe_declined();
}

result<maybe_declined> shaped_block::fill_from_columns(const line_selection& selected) {
  numbers_.assign(selected.lines.begin(), selected.lines.end());
  block_.lines.resize(numbers_.size());
  auto run = runs_.ids.runs.begin();
  for (std::uint32_t i = 0, first = 0; i < numbers_.size(); ++i) {
    while (numbers_[i] >= first + run->count) first += run++->count;
    block_.lines[i] = {ulid::make(run->ms, run->stream, run->seq + (numbers_[i] - first)),
                       source_of_stream(0, run->stream)};
  }
  return read_shapes();
}

maybe_declined shaped_block::fill_from_rows(const row_batch& rows) {
  if (runs_.choice.has_csv_columns) return decline_reason::csv_columns;
  const auto text_of = [&rows](std::size_t i) {
    return rows.text.substr(rows.rows[i].hit.begin, rows.rows[i].hit.size);
  };
  field_reader reader;
  const bool names_services = stated_service().may_be_in(rows.text);
  oklog::batch records;
  for (std::size_t i = 0; i < rows.rows.size(); ++i)
    records.add({rows.rows[i].id, runs_.ids.topics[rows.rows[i].topic], text_of(i)});
  const std::vector<std::uint32_t> shapes = memo_.numbers_of(records);
  block_.lines.reserve(rows.rows.size());
  for (std::size_t i = 0; i < rows.rows.size(); ++i) {
    const matched_row& row = rows.rows[i];
    std::uint32_t source = source_of_stream(row.topic, row.id.stream());
    if (names_services) {
      const record_origin origin = block_.sources[source].origin;
      source = with_service(source, source_of(origin, text_of(i), reader).service);
    }
    if (runs_.choice.has_format_levels) source = with_format_level(source, text_of(i));
    block_.lines.push_back({row.id, source, shapes[i]});
    ++totals_[row.topic].lines;
  }
  block_.shapes = memo_.shapes();
  block_.read = [text_of](std::span<const std::uint32_t> some) -> result<shaped_lines::texts> {
    shaped_lines::texts texts(some.size());
    std::ranges::transform(some, texts.begin(), text_of);
    return texts;
  };
  return std::nullopt;
}

namespace {

// Decodes only the seconds and streams of a block's lines, which is much faster than their IDs.
class table_without_ids final : public access_path {
 public:
  static bool suits(const scan_plan& plan) {
    const auto& asked = plan.empty.question().of_blocks;
    return asked && !asked->needs_ids() && plan.q.match->everything();
  }
  bool is_eligible(const block_view& view) const override {
    return view.is_unique() && view.ref().streams;
  }

  result<path_outcome> run(block_view& view) override {
    const block_ref& ref = view.ref();
    const block_question& asked = *view.plan.empty.question().of_blocks;
    if (!view.erased().empty()) return decline(decline_reason::erased_lines);
    if (!cuts_no_second(ref, view.wanted)) return decline(decline_reason::needs_ids);
    if (!ref.columnar && !asked.may_skim(ref.min.ms(), ref.max.ms()))
      return decline(decline_reason::needs_text);
    TRY_LET(const chosen_runs* const streams, view.streams());
    if (streams->open_for_all() != 0U) return decline(decline_reason::mixed_streams);
    TRY_LET(const maybe_declined why, block_.emplace(view, *streams).fill_without_ids(asked));
    return why ? decline(*why) : path_outcome{block_->batch()};
  }

 private:
  std::optional<shaped_block> block_;
};

class table_from_columns final : public access_path {
 public:
  static bool suits(const scan_plan& plan) { return plan.accepts(batch_kind::shaped_lines); }
  bool is_eligible(const block_view& view) const override {
    return view.is_unique() && view.prefers_columns();
  }

  result<path_outcome> run(block_view& view) override {
    TRY_LET(const line_selection* const selected, view.selection());
    if (!selected->is_final()) return decline(decline_reason::needs_text);
    if (selected->is_sparse()) return decline(decline_reason::few_lines);
    TRY_LET(const chosen_runs* const all, view.runs());
    if (all->ids.topics.size() != 1) return decline(decline_reason::mixed_streams);
    const scan_timer timed = view.time(&query_stats::merge_time);
    TRY_LET(const maybe_declined why, block_.emplace(view, *all).fill_from_columns(*selected));
    if (why) return decline(*why);
    return path_outcome{block_->batch(), all->choice.unlabelled || !selected->unknown.empty()};
  }

 private:
  std::optional<shaped_block> block_;
};

}  // namespace

const path_type table_without_ids_path =
    type_of_path<table_without_ids>(shortcut::table_without_ids);
const path_type table_from_columns_path =
    type_of_path<table_from_columns>(shortcut::table_from_columns);

}  // namespace oklog
