#include "store/summary/summarize.h"

#include <algorithm>
#include <deque>

#include "oklog/base/bytes.h"
#include "oklog/base/text.h"
#include "oklog/query/line_templates.h"
#include "store/scan/columns/column_field.h"
#include "store/scan/series/block_levels.h"
#include "store/summary/value_census.h"
#include "store/summary/value_locator.h"

namespace oklog {
namespace {

constexpr std::size_t summary_names_max = 256;  // The maximum number of field names per block.

struct summary_readers {
  field_reader text;
  line_templates templates;
  columns::reader block;
  column_field field;
};

class block_census {
 public:
  explicit block_census(summary_readers& readers) : in_(readers) { (void)find("level"); }

  void add_text(encoded_block& block, std::span<const grouped_line> lines,
                std::vector<line_level>& levels) {
    levels.reserve(lines.size());
    for (const grouped_line& line : lines) levels.push_back(add_grouped(line));
    for (const line_group& group : groups_) {
      if (group.repeats == 0) continue;
      for (const auto& [values, text] : group.constants) values->add(text, group.repeats);
    }
    store_levels(block, levels, only_levels_ && complete_);
  }

  // REQUIRES: `in_.block` is open and was encoded with the current field rules.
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

  void forget_levels() { level().values.give_up(); }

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
  };

  // Records what the first line of a group has added, so that the others need not be parsed. Adding
  // constants last is safe, because a census depends only on the order in which new values appear.
  struct line_group {
    struct variable {
      value_census* values;
      std::size_t offset;
      std::size_t size;
    };

    line_level level = line_level::none;
    bool is_located = true;     // False if the position of some value is unknown.
    std::uint32_t repeats = 0;  // The number of lines whose constants have yet to be added.
    std::vector<std::pair<value_census*, std::string>> constants;
    std::vector<variable> variables;
  };

  counted_name& level() { return names_.front(); }

  // Returns null if the name is omitted from the summary.
  counted_name* find(std::string_view name) {
    if (const auto number = numbers_.find(name)) return &names_[*number];
    if (!is_summarized(name)) return nullptr;
    if (names_.size() == summary_names_max) {
      every_name_ = false;
      return nullptr;
    }
    numbers_.add(name);
    names_.push_back({field_name("text." + std::string(name))});
    return &names_.back();
  }

  line_level add_grouped(const grouped_line& line) {
    const auto& [text, number] = line;
    if (number == grouped_line::no_group) return add_with_level(text, nullptr);
    if (number == groups_.size()) {
      line_group& group = groups_.emplace_back();
      return group.level = add_with_level(text, &group);
    }
    line_group& group = groups_[number];
    if (!group.is_located) return add_with_level(text, nullptr);
    ++group.repeats;
    for (const auto& [values, offset, size] : group.variables) {
      if (!values->given_up()) values->add(text.substr(offset, size));
    }
    return group.level;
  }

  // In this function and the next two, `group` is null unless the line is the first of its group.
  line_level add_with_level(std::string_view text, line_group* group) {
    add_line(text, group);
    const line_level found = in_.text.surveyed_level(text);
    if (found != line_level::none) {
      const std::string_view word = name(found);
      add_values(level().values, {truth::yes, {&word, 1}}, group);
    } else if (level().line == line_) {
      only_levels_ = false;
      add_values(level().values, in_.text.find_surveyed("level"), group);
    }
    return found;
  }

  // Adds all fields of the line except its level.
  void add_line(std::string_view text, line_group* group = nullptr) {
    ++line_;
    const field_name_lister survey = in_.text.survey(text);
    if (group != nullptr) locator_.use(text, survey);
    note_unknown(survey);
    for (auto field = survey.own.rbegin(); field != survey.own.rend(); ++field) {
      counted_name* const one = find(field->name);
      if (one == nullptr || std::exchange(one->line, line_) == line_ || one == &level()) continue;
      if (one->values.given_up()) continue;
      const bool is_verbatim = value_locator::is_part_of(field->name, text);
      if (!is_verbatim && !one->name.may_be_in(text)) continue;
      add_values(one->values,
                 survey.has_values ? field_values{truth::yes, {&field->value, 1}}
                                   : in_.text.find_surveyed(field->name),
                 group);
    }
  }

  void add_values(value_census& values, const field_values& found, line_group* group) {
    if (found.there != truth::yes) return;
    if (found.values.size() != 1) return values.give_up();
    const std::string_view value = found.values.front();
    values.add(value);
    if (group == nullptr || values.given_up()) return;
    if (std::ranges::none_of(value, is_digit)) {
      group->constants.emplace_back(&values, value);
    } else if (const auto offset = locator_.offset_of(value)) {
      group->variables.push_back({&values, *offset, value.size()});
    } else {
      group->is_located = false;
    }
  }

  void note_unknown(const field_name_lister& survey) {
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
    if (part.repeats || part.shape == field_layout::no_value) {
      values.give_up();
    } else if (part.shape == field_layout::coded) {
      TRY_LET(const auto entries, in_.field.entries(part));
      for (const field_entry& entry : entries) {
        if (!entry.missing && entry.count > 0) values.add(entry.text, entry.count);
      }
    } else if (part.shape == field_layout::integers) {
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
  std::vector<line_group> groups_;
  value_locator locator_;
  std::uint32_t line_ = 0;
  bool only_levels_ = true;  // False if a line without a level has a field of that name.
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

result<block_summary> summarize(encoded_block& block, const batch& records, shortcut_set disabled,
                                const level_formats& formats) {
  thread_local summary_readers readers;
  block_census census(readers);
  if (block.header.columnar) {
    TRY(readers.block.open(std::string_view(block.bytes).substr(block.header.header_frame_bytes)));
  }
  const bool has_columns = block.header.columnar && is_valid_for("level", readers.block.rules());
  std::span<const grouped_line> lines;
  if (!has_columns || !formats.empty()) {
    lines = disabled.has(shortcut::template_fields) ? readers.templates.list(records)
                                                    : readers.templates.group(records);
  }
  std::vector<line_level> levels;
  if (has_columns) {
    TRY(census.add_columns());
    TRY(formats.empty() ? result<>() : read_levels(readers.block, levels));
  } else {
    census.add_text(block, lines, levels);
  }
  if (changes_any_level(formats, lines, levels)) census.forget_levels();
  block_summary summary = census.finish();
  summary.fields.push_back(summarize_streams(records));
  return summary;
}

}  // namespace oklog
