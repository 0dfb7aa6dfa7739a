#include "store/summary/summarize.h"

#include <algorithm>
#include <deque>

#include "oklog/base/bytes.h"
#include "store/scan/columns/column_field.h"
#include "store/scan/series/block_levels.h"
#include "store/summary/value_census.h"

namespace oklog {
namespace {

constexpr std::size_t summary_names_max = 256;  // The maximum number of field names per block.

struct summary_readers {
  field_reader text;
  columns::reader block;
  column_field field;
};

class block_census {
 public:
  explicit block_census(summary_readers& readers) : in_(readers) { (void)find("level"); }

  void add_text(encoded_block& block, const batch& records) {
    std::vector<line_level> levels;
    levels.reserve(records.records());
    bool only_levels = true;
    records.for_each([&](const record_view& r) {
      add_line(r.text);
      levels.push_back(in_.text.surveyed_level(r.text));
      if (levels.back() != line_level::none) {
        level().values.add(name(levels.back()));
      } else if (level().line == line_) {
        only_levels = false;
        level().add(in_.text.find_surveyed("level"));
      }
    });
    store_levels(block, levels, only_levels && complete_);
  }

  // REQUIRES: `in_.block` is open and was encoded with version 5 of the field rules or later.
  result<> add_columns() {
    for (const columns::column_info& column : in_.block.columns()) note_column(column);
    for (counted_name& one : names_) {
      if (one.values.given_up()) continue;
      TRY(&one == &level() ? in_.field.read(in_.block, one.name)
                           : in_.field.read_cut_lines(in_.block, one.name));
      for (const field_part& part : in_.field.parts()) {
        TRY(add_part(part, one.values));
      }
    }
    return add_lines_in_columns();
  }

  block_summary finish() const {
    if (!complete_) return {field_rules};
    block_summary summary{field_rules, every_name_};
    for (const counted_name& one : names_) {
      if (auto field = one.values.finish(one.name.name()))
        summary.fields.push_back(std::move(*field));
    }
    return summary;
  }

 private:
  struct counted_name {
    field_name name;
    value_census values = {};
    std::uint32_t line = 0;  // The number of the last line that had this field.

    void add(const field_values& found) {
      if (found.values.size() == 1) return values.add(found.values.front());
      if (found.there == truth::yes) values.give_up();
    }
  };

  counted_name& level() { return names_.front(); }

  // Returns null if the name is omitted from the summary.
  counted_name* find(std::string_view name) {
    if (!is_summarized(name)) return nullptr;
    if (const auto number = numbers_.find(name)) return &names_[*number];
    if (names_.size() == summary_names_max) {
      every_name_ = false;
      return nullptr;
    }
    numbers_.add(name);
    names_.push_back({field_name("text." + std::string(name))});
    return &names_.back();
  }

  // Adds all fields of the line except its level.
  void add_line(std::string_view text) {
    ++line_;
    const field_survey survey = in_.text.survey(text);
    note_unknown(survey);
    for (auto field = survey.own.rbegin(); field != survey.own.rend(); ++field) {
      counted_name* const one = find(field->name);
      if (one == nullptr || std::exchange(one->line, line_) == line_ || one == &level()) continue;
      if (one->values.given_up() || !one->name.may_be_in(text)) continue;
      one->add(survey.has_values ? field_values{truth::yes, {&field->value, 1}}
                                 : in_.text.find_surveyed(field->name));
    }
  }

  void note_unknown(const field_survey& survey) {
    complete_ = complete_ && survey.complete;
    for (const text_field& field : survey.wrapped) {
      counted_name* const one = find(field.name);
      if (one != nullptr && one != &level()) one->values.give_up();
    }
  }

  void note_column(const columns::column_info& column) {
    using kind = columns::value_kind;
    if (column.kind == kind::token || column.kind == kind::line || column.kind == kind::level)
      return;
    std::string name(column.name);
    std::erase_if(name, [](char c) { return c == '[' || c == ']'; });
    counted_name* const one = find(name);
    const bool not_worth_reading = column.kind == kind::container || has_hex_digits(column.type) ||
                                   column.type == columns::column_type::time;
    if (one != nullptr && not_worth_reading) one->values.give_up();
  }

  result<> add_part(const field_part& part, value_census& values) {
    if (part.repeats || part.shape == field_shape::no_value) {
      values.give_up();
    } else if (part.shape == field_shape::coded) {
      TRY_LET(const auto entries, in_.field.entries(part));
      for (const field_entry& entry : entries) {
        if (!entry.missing && entry.count > 0) values.add(entry.text, entry.count);
      }
    } else if (part.shape == field_shape::integers) {
      TRY_LET(const auto integers, in_.field.integers(part));
      values.add(integers, *part.form);
    } else {
      for (const std::string_view text : in_.field.texts(part)) values.add(text);
    }
    return {};
  }

  // Adds the lines that were not split into columns, and the lines wrapped inside other lines.
  result<> add_lines_in_columns() {
    TRY_LET(const auto wrappers, in_.block.optional_bytes(columns::wrappers_stream));
    for (std::uint32_t i = 0; i < in_.block.columns().size(); ++i) {
      const columns::column_info& column = in_.block.columns()[i];
      const bool wraps =
          wrappers && column.kind == columns::value_kind::quoted && is_wrapper(column.name);
      if (!wraps && column.kind != columns::value_kind::line) continue;
      TRY_LET(const auto texts, in_.block.texts(i));
      for (const std::string_view text : texts) {
        wraps ? note_unknown(in_.text.survey_wrapped({column.name, text})) : add_line(text);
      }
    }
    return {};
  }

  summary_readers& in_;
  value_dictionary numbers_;  // Maps names to indexes into `names_`.
  std::deque<counted_name> names_;
  std::uint32_t line_ = 0;
  bool every_name_ = true;
  bool complete_ = true;  // False if some line had too many fields to examine.
};

field_summary summarize_streams(const batch& records) {
  std::unordered_map<std::uint64_t, std::uint32_t> lines;
  for (const id_run& run : records.runs()) lines[run.stream] += run.count;
  field_summary field{std::string(summary_of_streams)};
  if (lines.size() > summary_values_max) return field;
  field.kind = summary_kind::listed;
  for (const auto& [stream, count] : lines)
    put_int(field.values.emplace_back("", count).first, stream);
  std::ranges::sort(field.values);
  return field;
}

}  // namespace

result<block_summary> summarize(encoded_block& block, const batch& records) {
  thread_local summary_readers readers;
  block_census census(readers);
  if (block.header.columnar) {
    TRY(readers.block.open(std::string_view(block.bytes).substr(block.header.header_frame_bytes)));
  }
  if (block.header.columnar && has_valid_line_levels(readers.block.rules())) {
    TRY(census.add_columns());
  } else {
    census.add_text(block, records);
  }
  block_summary summary = census.finish();
  summary.fields.push_back(summarize_streams(records));
  return summary;
}

}  // namespace oklog
