#include "oklog/query/grouping.h"

#include <algorithm>

#include "oklog/base/bytes.h"
#include "oklog/base/hash.h"
#include "oklog/query/csv_columns.h"
#include "oklog/query/entry_list.h"
#include "oklog/query/field_condition.h"
#include "oklog/query/line_groups.h"
#include "oklog/query/shape_table.h"
#include "query/counts/array_positions.h"

namespace oklog {
namespace {

constexpr std::span<const std::string_view> no_values;

// Reads the values of one name from `parts`.
void take_values(bytes_reader& parts, std::vector<std::string_view>& into) {
  into.clear();
  const std::uint64_t count = std::min(parts.take_varint(), group_values_max + 1);
  for (std::uint64_t i = 0; i < count && parts.ok(); ++i) {
    into.push_back(parts.take(parts.take_int<std::uint16_t>()));
  }
}

std::string_view outermost_name(const field_name& field) {
  return std::string_view(field.name()).substr(0, field.name().find('.'));
}

std::span<const std::string_view> verdict_values(truth holds) {
  return {holds == truth::yes ? &condition_met : &condition_unmet, 1};
}

// Such a condition also matches the former name of the stream's service.
bool tests_service(const std::shared_ptr<const field_condition>& condition) {
  if (!condition) return false;
  return condition->name().is_service_alias() || condition->name().name() == service_name_label;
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
    return fail(errc::invalid, "lines can be grouped by only one or two names");
  }
  if (measured.size() > measured_names_max) return fail(errc::invalid, "too many measured fields");
  grouping by;
  by.names_ = names;
  by.measured_ = measured;
  for (const std::string& name : names) {
    const std::vector<std::string> fields = combined_fields(name);
    if (fields.size() > combined_fields_max) {
      return fail(errc::invalid, "parsing 'by': at most " + std::to_string(combined_fields_max) +
                                     " fields can be combined");
    }
    for (const std::string& field : fields) {
      TRY(by.add(field, extracted));
    }
    if (fields.front() != name) {
      TRY(by.add(name, extracted));
    }
    by.first_field_.push_back(by.asked_.size());
  }
  for (const std::string& name : measured) {
    TRY(by.add(name, extracted));
  }
  return by;
}

grouping grouping::by_shapes(const format_choice& formats) {
  grouping by = *make({std::string(pattern_field), "level"}, extraction().with_formats(formats));
  by.by_shapes_ = true;
  by.of_text_.front().set_shape_form(pattern_form::whole);  // Stand-ins hold whole patterns.
  return by;
}

grouping grouping::by_list(list_ptr list) {
  grouping by = *make({"host"});
  by.list_ = std::move(list);
  return by;
}

grouping grouping::for_sorting(const sort_request& request, const extraction& extracted) {
  grouping sorted = *make({}, extracted, {request.field_name()});
  sorted.sorting_ = request;
  return sorted;
}

result<> grouping::set_conditions(const std::vector<std::string>& texts, bool ignore_case,
                                  const extraction& extracted) {
  if (texts.size() != measured_.size()) {
    return fail(errc::invalid, "the conditions do not match the measured fields");
  }
  for (std::size_t i = 0; i < texts.size(); ++i) {
    if (texts[i].empty()) continue;
    TRY_LET(field_condition condition, field_condition::make(texts[i], ignore_case, extracted));
    const std::size_t field = first_field_.back() + i;
    asked_[field] = condition.name();
    of_text_[field].set_shape_form(condition.name().shape_form());
    conditions_[field] = std::make_shared<const field_condition>(std::move(condition));
  }
  return {};
}

std::vector<std::string> grouping::condition_texts() const {
  std::vector<std::string> texts;
  for (const auto& condition : std::span(conditions_).last(measured_.size())) {
    texts.push_back(condition ? condition->text() : "");
  }
  return texts;
}

std::size_t grouping::condition_count() const {
  const auto unset = std::count(conditions_.begin(), conditions_.end(), nullptr);
  return conditions_.size() - static_cast<std::size_t>(unset);
}

bool grouping::conditions_need_lines() const {
  return std::ranges::any_of(conditions_, tests_service);
}

std::span<const std::string_view> grouping::test_values(
    std::size_t field, std::span<const std::string_view> found) const {
  return verdict_values(conditions_[field]->holds({truth::yes, found}));
}

bool grouping::asks_patterns() const {
  return std::ranges::any_of(asked_, &field_name::is_pattern);
}

result<> grouping::add(const std::string& name, const extraction& extracted) {
  if (name.empty()) return fail(errc::invalid, "parsing 'by': expected a field name");
  if (name.size() > group_name_bytes_max) {
    return fail(errc::invalid, "parsing 'by': a name is longer than " +
                                   std::to_string(group_name_bytes_max) + " bytes");
  }
  const field_name& asked = asked_.emplace_back(name, extracted);
  const bool both = asked.asks_text() && asked.asks_labels();
  of_text_.push_back(both ? field_name("text." + asked.name()) : asked);
  conditions_.emplace_back();
  return {};
}

bool grouping::needs_places(std::uint32_t arrays) const {
  if (arrays == 0 || by_shapes_) return false;
  for (std::size_t a = 0; a < first_field_.back(); ++a) {
    for (std::size_t b = a + 1; b < asked_.size(); ++b) {
      if (conditions_[b]) continue;  // A condition applies to the whole line.
      const std::uint32_t several = (arrays >> a & 1) + (arrays >> b & 1);
      if (several == 2) return true;
      if (several == 1 && outermost_name(asked_[a]) == outermost_name(asked_[b])) return true;
    }
  }
  return false;
}

bool append_values(std::string& groups, std::span<const std::string_view> found) {
  std::size_t kept = 0;
  for (std::size_t bytes = 0;
       kept < std::min(found.size(), group_values_max) && bytes < group_values_bytes_max; ++kept) {
    bytes += cut_value(found[kept]).size();
  }
  const auto put = [&groups](std::string_view value) {
    put_int(groups, static_cast<std::uint16_t>(value.size()));
    groups.append(value);
  };
  const bool whole = kept == found.size();
  put_varint(groups, whole ? kept : kept + 1);
  for (const std::string_view value : found.first(kept)) put(cut_value(value));
  if (!whole) put(more_values);
  return whole;
}

// `name` is the field itself, or its variant that reads only the text.
std::span<const std::string_view> group_reader::find(std::size_t field, const field_name& name,
                                                     const record_origin& origin,
                                                     std::string_view text) {
  const std::span<const std::string_view> found = fields_.find(name, origin, text).values;
  const auto& condition = by_.conditions_[field];
  if (!condition) return found;
  if (found.empty()) {
    const bool is_heading = condition->negated() && fields_.is_heading_of(name, origin, text);
    return is_heading ? verdict_values(truth::no) : no_values;
  }
  if (tests_service(condition)) return verdict_values(condition->holds(fields_, origin, text));
  return by_.test_values(field, found);
}

std::string_view group_reader::read(const record_origin& origin, std::string_view text) {
  groups_.clear();
  std::uint32_t arrays = 0;
  for (std::size_t i = 0; i < by_.asked_.size(); ++i) {
    const auto values = find(i, by_.asked_[i], origin, text);
    if (values.size() > 1) arrays |= 1U << i;
    append_values(groups_, values);
  }
  if (by_.needs_places(arrays)) append_places(origin, text);
  if (by_.list_) append_entries(text);
  return groups_;
}

void group_reader::append_places(const record_origin& origin, std::string_view text) {
  constexpr std::size_t bytes_max = std::size_t{1} << 20;
  array_positions places(text);
  for (std::size_t i = 0; i < by_.asked_.size(); ++i) {
    const field_name& name = by_.asked_[i];
    const bool is_stated = name.asks_text() && !name.is_pattern() && name.extracted() == nullptr &&
                           !by_.conditions_[i];
    const bool wanted =
        is_stated && groups_.size() < bytes_max && fields_.find(name, origin).there != truth::yes;
    append_values(groups_, wanted ? places.of(name.name()) : no_values);
  }
}

void group_reader::append_entries(std::string_view text) {
  by_.list_->find_all(text, entries_);
  for (const std::uint32_t entry : entries_) put_varint(groups_, entry);
}

std::string_view group_reader::stand_in(std::string_view text, const record_origin& origin) {
  groups_.clear();
  put_int(groups_, xxh3_64(text));
  // If the stream has CSV columns, its labels are needed to parse the text.
  const bool columns = origin.labels != nullptr && origin.labels->find(columns_label) != nullptr;
  const record_origin from = columns ? origin : record_origin();
  std::uint32_t arrays = 0;
  for (std::size_t i = 0; i < by_.of_text_.size(); ++i) {
    const field_name& asked = by_.asked_[i];
    const bool needs_labels =
        asked.is_service_alias() || asked.format_for(origin.labels) != nullptr;
    const field_name& name =
        needs_labels || (columns && !asked.is_pattern()) ? asked : by_.of_text_[i];
    const auto values =
        name.asks_text() ? find(i, name, needs_labels ? origin : from, text) : no_values;
    if (values.size() > 1) arrays |= 1U << i;
    append_values(groups_, values);
  }
  if (by_.needs_places(arrays)) append_places(from, text);
  if (by_.by_shapes_) {
    const std::string_view example = cut_value(text, example_bytes_max);
    append_values(groups_, {&example, 1});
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
    const auto service = of_text_.empty() ? by_.asked_[i].fallback(origin) : std::nullopt;
    if (service) of_text_.push_back(*service);
    const field_values of_stream = fields_.find(by_.asked_[i], origin);
    if (by_.conditions_[i] && (service || of_stream.there == truth::yes)) {
      append_values(groups_, find(i, by_.asked_[i], origin, ""));
      continue;
    }
    append_values(groups_, of_stream.there == truth::yes ? of_stream.values : of_text_);
  }
  if (by_.by_shapes_ || by_.list_) groups_.append(parts.take(parts.left()));
  for (std::size_t i = 0; i < by_.asked_.size() && parts.ok() && !parts.at_end(); ++i) {
    take_values(parts, of_text_);  // Array positions. They are dropped if a label sets the field.
    append_values(groups_,
                  fields_.find(by_.asked_[i], origin).there == truth::yes ? no_values : of_text_);
  }
  return groups_;
}

std::span<const std::vector<std::string_view>> group_reader::split(std::string_view groups) {
  const std::size_t usual = by_.asked_.size() + (by_.by_shapes_ ? 1 : 0);
  found_.resize(2 * usual);
  bytes_reader parts(groups);
  for (std::size_t i = 0; i < usual; ++i) take_values(parts, found_[i]);
  if (parts.at_end()) return std::span(found_).first(usual);
  for (std::size_t i = usual; i < found_.size(); ++i) take_values(parts, found_[i]);
  return found_;
}

masked_line group_reader::read_shape(const record_origin& origin, std::string_view text) {
  std::optional<line_level> level = level_of_stream(origin);
  const field_name& asked = by_.asked_.back();
  if (!level && (asked.format_for(origin.labels) != nullptr ||
                 (origin.labels != nullptr && has_column(*origin.labels, "level")))) {
    level = level_in(fields_.find(asked, origin, text));
  }
  masked_line shape = fields_.shape(text);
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
