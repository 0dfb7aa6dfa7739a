#include "oklog/query/fields.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <vector>

#include "oklog/base/text.h"
#include "oklog/query/csv_columns.h"
#include "oklog/query/derived_labels.h"
#include "oklog/query/field_heads.h"
#include "oklog/query/field_texts.h"
#include "oklog/query/json_object.h"
#include "oklog/query/level.h"
#include "oklog/query/reading/earlier_rules.h"
#include "oklog/query/reading/multiline_entry.h"
#include "oklog/record/pushed_labels.h"
#include "query/fields/failed_request.h"
#include "query/fields/field_columns.h"
#include "query/fields/field_escapes.h"
#include "query/fields/field_line.h"
#include "query/fields/field_list.h"
#include "query/fields/field_number.h"
#include "query/fields/framework_lines.h"
#include "query/fields/level_finder.h"
#include "query/fields/line_fields.h"
#include "query/fields/loose_json.h"
#include "query/match/line_text.h"
#include "query/patterns/line_masker.h"
#include "query/patterns/pattern_set.h"

namespace oklog {

void field_line::read(std::string_view text, field_texts& texts) {
  read_strictly(text, texts);
  if (!has_json_) read_loose(front_, texts);
}

void field_line::read_strictly(std::string_view text, field_texts& texts) {
  if (!line_text::is_whole(text, false)) text = line_text(text, false).view();
  text = texts.uncoloured(text);
  front_ = text;
  mended_ = unmended_ = {};
  has_json_ = has_json_within_ = json_is_first_ = false;
  read_valid(text);
}

void field_line::read_loose(std::string_view text, field_texts& texts) {
  const std::size_t begin = find_loose_object(text);
  if (begin == text.npos) return;
  const std::string_view before = text.substr(0, begin);
  std::string_view after = text.substr(begin);
  if (begin > 0 && json_.read(after)) return take_json(before);  // zap writes JSON after a tab.
  const std::optional<std::string> mended = take_loose_objects(after);
  if (!mended) return;
  mended_ = texts.copied(*mended);
  unmended_ = text.substr(begin);
  if (!json_.read(mended_)) return;
  if (after.empty()) return take_json(before);
  json_is_first_ = trim(before).empty();
  if (json_is_first_) return take_json(after);
  has_json_within_ = true;
}

void field_line::read_valid(std::string_view text) {
  std::string_view whole = trim_right(text);
  // A JSON array may have one element on each line, or be entirely on one line.
  if (whole.ends_with(',')) whole = trim_right(whole.substr(0, whole.size() - 1));
  if (whole.ends_with(']') && (whole.starts_with('[') || whole.starts_with('{'))) {
    if (json_.read_array(whole)) return take_json({});
    whole = trim_right(whole.substr(0, whole.size() - 1));
  }
  if (!whole.ends_with('}')) return;
  const std::size_t first = whole.starts_with('[') ? whole.find_first_not_of(" \t", 1) : 0;
  if (first > 0 && whole[first] == '{' && json_.read(whole.substr(first))) return take_json({});
  const std::size_t begin = find_object(whole);
  if (begin != text.npos && json_.read(whole.substr(begin))) take_json(text.substr(0, begin));
}

void field_line::take_json(std::string_view front) {
  has_json_ = true;
  front_ = front;
}

namespace {

constexpr std::string_view of_the_text = "text.";
constexpr std::string_view of_the_labels = "label.";
constexpr std::string_view level_field = "level";

std::string_view without_scope(std::string_view name) {
  for (const std::string_view scope : {of_the_text, of_the_labels, derived_scope}) {
    if (name.starts_with(scope)) return name.substr(scope.size());
  }
  return name;
}

std::string last_part_of(std::string_view name) {
  return std::string(name.substr(name.rfind('.') + 1));
}

// Returns the canonical name of a known level. Other values are returned unchanged.
std::string_view as_level(std::string_view value) {
  const line_level l = level_of_word(value);
  return l == line_level::none ? value : name(l);
}

// REQUIRES: the line has no level. A level name under its `level` key is then merely quoted.
bool is_quoted_level(std::string_view value) {
  if (!added_formats::corrected() || level_of_word(value) == line_level::none) return false;
  added_formats::note_match();
  return true;
}

// A label wins over a format's field. The topic and the service are never taken from a format.
bool is_open_to_formats(std::string_view name, const label_set* labels) {
  if (name == "topic" || name == service_name_label) return false;
  return labels == nullptr || labels->find(name) == nullptr;
}

// Returns the line as it would have been stored without `sent_level_key`, if it has that key.
std::optional<std::string> without_sent_level(std::string_view text) {
  static const byte_finder key(" " + std::string(sent_level_key) + "=");
  const std::size_t at = key.find(text);
  if (at == text.npos) return std::nullopt;
  return std::string(text).erase(at, std::min(text.find(' ', at + 1), text.size()) - at);
}

}  // namespace

field_name::field_name(std::string_view name, const extraction& extracted)
    : extracted_(extracted.find(name)),
      name_(without_scope(name)),
      derived_(!extracted_ && name.starts_with(derived_scope)),
      topic_(!extracted_ && name == "topic"),
      level_(!extracted_ && !derived_ && name_ == level_field),
      pattern_(!extracted_ && name == pattern_field ? pattern_form::shown : pattern_form::none),
      labels_(!extracted_ && !topic_ && !is_pattern() && !name.starts_with(of_the_text)),
      text_(!topic_ && !derived_ && !name.starts_with(of_the_labels)),
      may_be_alias_(!extracted_ && name == service_field),
      label_rules_(extracted.label_rules()),
      formats_(extracted.formats()),
      providers_(labels_ && text_ && is_open_to_formats(name_, nullptr)
                     ? formats_.with_field(name_)
                     : std::vector<const log_format*>()),
      has_forced_format_(formats_.is_forced() && format_for(nullptr) != nullptr),
      written_(!is_computed() && !level_ && !is_head_field(without_wrappers(name_)) &&
               !may_be_escaped(last_part_of(name_))),
      last_part_(last_part_of(name_)) {}

const log_format* field_name::format_for(const label_set* labels) const {
  if (providers_.empty()) return nullptr;
  auto format = providers_.begin();
  if (!formats_.is_forced()) {
    const std::string* const named = format_label_of(labels);
    if (named == nullptr) return nullptr;
    format = std::ranges::find(providers_, *named, &log_format::name);
    if (format == providers_.end()) return nullptr;
  }
  return labels == nullptr || visible_labels(labels)->find(name_) == nullptr ? *format : nullptr;
}

bool field_name::shares_formats_with(const field_name& other) const {
  return formats_.is_forced() == other.formats_.is_forced() &&
         formats_.forced_format() == other.formats_.forced_format() &&
         formats_.known().has_builtin() == other.formats_.known().has_builtin() &&
         std::ranges::equal(formats_.known().custom(), other.formats_.known().custom());
}

bool field_name::depends_on_origin() const {
  return labels_ && (name_ == service_name_label || is_origin_name(name_));
}

bool field_name::reads_stated_service(const label_set* labels) const {
  if (!is_service_alias() || format_for(labels) != nullptr) return false;
  if (labels == nullptr) return true;
  if (labels->find(name_) != nullptr || has_column(*labels, name_)) return false;
  return labels->find(service_name_label) == nullptr ||
         is_yielding_label(*labels, service_name_label);
}

bool field_name::has_fallback(const label_set* labels) const {
  if (labels == nullptr || !labels_ || !text_ || level_) return false;
  if (is_service_alias()) {
    if (format_for(labels) != nullptr) return false;
    if (has_column(*labels, service_name_label) && reads_stated_service(labels)) return false;
  }
  return (is_service() || is_yielding_label(*visible_labels(labels), name_)) &&
         !has_column(*labels, name_);
}

std::optional<std::string_view> field_name::fallback(const record_origin& origin) const {
  if (!has_fallback(origin.labels)) return std::nullopt;
  if (!is_service()) return *origin.labels->find(name_);
  const std::string* const own = is_service_alias() ? origin.labels->find(name_) : nullptr;
  if (own != nullptr) return *own;
  return derived_label(service_name_label, origin.topic, visible_labels(origin.labels));
}

// Holds the current line, which is parsed only as far as needed.
struct field_reader::buffers {
  field_texts texts;
  field_line line;
  line_fields of_line{line, texts};
  field_columns columns;
  format_entry entry;
  std::vector<text_field> entry_fields;
  level_finder levels;
  std::vector<std::string_view> values;
  field_list fields;
  std::string extracted;
  line_masker shaper;
  std::string shaped_text;  // Caches the last line, since several conditions may need its pattern.
  std::string shape;

  // An entry has the pattern that its message would have without the lines above it.
  masked_line read_shape(std::string_view text) {
    const std::size_t heading = entry_heading_size(text);
    if (heading == 0) return read_shape_from_top(text);
    read(text);
    const line_level of_entry = level(text);
    return {read_shape_from_top(text.substr(heading)).text, of_entry};
  }

  // Pattern IDs are stored in segments, links and alerts. To keep those IDs valid, a pattern's text
  // contains the level that the line had under the earlier rules.
  masked_line read_shape_from_top(std::string_view text) {
    read(text);
    const auto [current, earlier] = added_formats::with_and_without([&] { return level(text); });
    const std::optional<std::string> bare = without_sent_level(text);
    if (!bare) return {shaper.shape(text, line, earlier), current};
    read(*bare);
    return {shaper.shape(*bare, line, added_formats::without([&] { return level(*bare); })),
            current};
  }

  std::string_view shape_of(std::string_view text) {
    if (text != shaped_text) {
      shape = read_shape_from_top(text).text;
      shaped_text = text;
    }
    return shape;
  }

  void find_shape(std::string_view text, pattern_form form) {
    const std::size_t heading = entry_heading_size(text);
    const std::string_view whole = shape_of(text.substr(heading));
    const bool has_former = heading > 0 && form != pattern_form::shown;
    const std::string_view former = has_former ? read_shape_from_top(text).text : "";
    texts.clear();
    values.push_back(form == pattern_form::shown ? texts.copied(shown_shape(whole)) : whole);
    // The ID that earlier versions gave this entry still selects it.
    if (has_former) values.push_back(texts.copied(former));
    if (form != pattern_form::whole_and_old) return;
    values.push_back(texts.joined(old_shape_mark, shaper.old_shape(text)));
  }

  void read(std::string_view text) {
    texts.clear();
    line.read(text, texts);
  }

  // The following functions overwrite `fields`. REQUIRES: read() was called with `text`.
  line_level level(std::string_view text) {
    line_level l = levels.of(line);
    if (l == line_level::none && mentions_failed_status(text)) l = level_by_status();
    if (l != line_level::none) return l;
    // This rule comes last, so that every level that version 5 stored remains valid.
    l = level_of_later_lines(line.front());
    std::vector<std::string_view> unused;
    return l == line_level::none || find_custom_level(unused) ? line_level::none : l;
  }

  line_level level_by_status() {
    std::vector<std::string_view> unused;
    const std::optional<access_line> request = access_line_of(line.front());
    if (!request) of_line.list(fields);
    const bool failed = request ? is_failed_status(request->status)
                                : is_failed_request(fields.all()) || is_failed_response();
    return failed && !find_custom_level(unused) ? line_level::error : line_level::none;
  }

  // A JSON array has no level of its own, but the levels of its elements are fields.
  bool is_array() const { return line.has_json() && line.json().is_array(); }

  // Finds a level such as `audit` in a line that has no standard level. `out` must be empty.
  bool find_custom_level(std::vector<std::string_view>& out) {
    if (!of_line.find_own(level_field, out)) return false;
    return is_array() || std::erase_if(out, is_quoted_level) == 0 || !out.empty();
  }

  // Rails logs the status on a line that has neither a method nor a path.
  bool is_failed_response() const {
    std::vector<head_field> found;
    return list_framework_fields(line.front(), found) && found.size() == 1 &&
           is_failed_status(found.front().value);
  }

  // `is_row` is true if `columns` holds the CSV columns of the line's stream.
  line_level level(std::string_view text, bool is_row) {
    const line_level l = level(text);
    if (l != line_level::none || !is_row || !columns.has_status()) return l;
    fields.clear();
    columns.list(text, texts, fields);
    return is_failed_request(fields.all()) ? line_level::error : l;
  }

  bool find(const field_name& wanted, std::string_view text, bool is_row) {
    if (!wanted.is_level()) return of_line.find(wanted, values);
    const line_level l = level(text, is_row);
    if (l != line_level::none) values.push_back(name(l));
    return l != line_level::none || find_custom_level(values);
  }
};

field_reader::field_reader() : b_(std::make_unique<buffers>()) {}
field_reader::~field_reader() = default;
field_reader::field_reader(field_reader&&) noexcept = default;
field_reader& field_reader::operator=(field_reader&&) noexcept = default;

field_values field_reader::find(const field_name& name, const record_origin& origin) {
  b_->values.clear();
  const auto found = [this](std::string_view value) {
    b_->values.push_back(value);
    return field_values{truth::yes, b_->values};
  };
  if (name.is_topic()) return found(origin.topic);
  const label_set* const labels = name.visible_labels(origin.labels);
  if (name.is_derived()) {
    const auto value = derived_label(name.name(), origin.topic, labels);
    if (!value) return {truth::unknown, {}};
    return value->empty() ? field_values{truth::no, {}} : found(*value);
  }
  if (!name.asks_labels() || origin.labels == nullptr) return {truth::unknown, {}};
  if (const std::string* const value = labels->find(name.name())) {
    if (name.asks_text() && is_yielding_label(*origin.labels, name.name())) {
      return {truth::unknown, {}};
    }
    return found(name.is_level() ? as_level(*value) : *value);
  }
  const std::string* const severity = name.is_level() ? origin.labels->find("severity") : nullptr;
  if (severity != nullptr && level_of_word(*severity) != line_level::none &&
      !is_yielding_label(*origin.labels, "severity")) {
    return found(as_level(*severity));
  }
  return {name.asks_text() ? truth::unknown : truth::no, {}};
}

field_values field_reader::find(const field_name& name, const record_origin& origin,
                                std::string_view text) {
  const field_values stated = find_stated(name, origin, text);
  // Conditions pass an empty topic, because they evaluate the fallback once per stream instead.
  if (!stated.values.empty() || origin.topic.empty()) return stated;
  const std::optional<std::string_view> service = name.fallback(origin);
  if (!service) return stated;
  b_->values.assign(1, *service);
  return {truth::yes, b_->values};
}

field_values field_reader::find_stated(const field_name& name, const record_origin& origin,
                                       std::string_view text) {
  const field_values known = find(name, origin);
  if (known.there != truth::unknown || !name.asks_text()) return known;
  bool parsed = false;
  return find_in_text(name, origin, text, parsed);
}

field_values field_reader::find_in_text(const field_name& name, const record_origin& origin,
                                        std::string_view text, bool& parsed) {
  field_values found = find_by_own_name(name, origin, text, parsed);
  if (!found.values.empty() || !name.is_service_alias()) return found;
  static const field_name stated(service_name_label);
  if (name.reads_stated_service(origin.labels))
    found = find_by_own_name(stated, origin, text, parsed);
  if (!found.values.empty()) return found;
  // An object, as in {"service":{"name":"web"}}, has no value, so the fallback applies to it too.
  return {origin.labels == nullptr ? truth::unknown : truth::no, {}};
}

field_values field_reader::find_by_own_name(const field_name& name, const record_origin& origin,
                                            std::string_view text, bool& parsed) {
  b_->values.clear();
  if (name.is_pattern()) {
    parsed = false;
    b_->find_shape(text, name.shape_form());
    return {truth::yes, b_->values};
  }
  if (name.extracted() != nullptr) {
    const auto value = name.extracted()->find(text, b_->extracted);
    if (value) b_->values.push_back(*value);
    return {value ? truth::yes : truth::no, b_->values};
  }
  const bool is_row = name.asks_labels() && b_->columns.read(origin.labels);
  if (is_row) {
    parsed = false;
    b_->texts.clear();
    if (const auto value = b_->columns.find(name.name(), text, b_->texts)) {
      b_->values.push_back(name.is_level() ? as_level(*value) : *value);
      return {truth::yes, b_->values};
    }
  }
  const log_format* const format = name.format_for(origin.labels);
  if (format != nullptr && format->read(text, b_->entry, name.name())) {
    if (const std::string_view value = b_->entry.find(name.name()); !value.empty()) {
      b_->values.push_back(name.is_level() ? as_level(value) : value);
      return {truth::yes, b_->values};
    }
    if (format->reserves_field(name.name())) return {truth::no, {}};
  }
  if (name.may_be_in(text)) {
    if (!parsed) b_->read(text);
    parsed = true;
    if (b_->find(name, text, is_row)) return {truth::yes, b_->values};
  }
  // The level is never unknown, because the text determines it if the labels are missing.
  const bool unknown = name.asks_labels() && !name.is_level() && origin.labels == nullptr;
  return {unknown ? truth::unknown : truth::no, {}};
}

field_values field_reader::find_wrapped(const field_name& name, const wrapped_line& wrapped) {
  b_->values.clear();
  b_->texts.clear();
  const bool there = b_->of_line.find_in(wrapped, name, name.name(), b_->values);
  return {there ? truth::yes : truth::no, b_->values};
}

bool field_reader::is_heading_of(const field_name& name, const record_origin& origin,
                                 std::string_view text) {
  return name.asks_labels() && b_->columns.read(origin.labels) && b_->columns.has(name.name()) &&
         b_->columns.is_heading(text) && find(name, origin).there == truth::unknown;
}

std::span<const text_field> field_reader::format_fields(std::string_view text,
                                                        const label_set* labels,
                                                        const format_choice& formats) {
  const log_format* const format = formats.format_of(labels);
  if (format == nullptr || !format->read(text, b_->entry)) return {};
  static const field_name level(level_field);
  b_->entry_fields.clear();
  for (const auto& [name, value] : b_->entry.fields) {
    const bool is_level = name == level_field;
    if (!is_open_to_formats(name, labels)) continue;
    if (is_level && find(level, {{}, labels}).there == truth::yes) continue;
    b_->entry_fields.push_back({name, is_level ? as_level(value) : value,
                                is_json_number(value) ? field_type::number : field_type::text});
  }
  return b_->entry_fields;
}

std::span<const text_field> field_reader::all(std::string_view text, const label_set* labels,
                                              const format_choice& formats) {
  b_->read(text);
  const bool is_row = b_->columns.read(labels);
  const line_level l = b_->level(text, is_row);
  b_->of_line.list(b_->fields);
  if (l != line_level::none) b_->fields.set(level_field, name(l), field_type::text);
  if (l == line_level::none && !b_->is_array()) {
    b_->fields.drop([](const text_field& f, std::size_t) {
      return f.name == level_field && is_quoted_level(f.value);
    });
  }
  const std::span<const text_field> of_format = format_fields(text, labels, formats);
  if (!of_format.empty()) {
    const log_format& format = *formats.format_of(labels);
    b_->fields.drop(
        [&](const text_field& f, std::size_t) { return format.reserves_field(f.name); });
  }
  for (const text_field& own : of_format) {
    b_->fields.drop([&own](const text_field& f, std::size_t) { return f.name == own.name; });
    b_->fields.add(own.name, own.value, own.type);
  }
  if (is_row) b_->columns.list(text, b_->texts, b_->fields);
  return b_->fields.all();
}

field_name_lister field_reader::survey(std::string_view text) {
  b_->read(text);
  b_->fields.clear();
  const std::size_t own = b_->of_line.survey(b_->fields);
  const std::span<const text_field> all = b_->fields.all();
  const bool json = b_->line.has_json() || b_->line.has_json_within();
  return {all.first(own),     all.subspan(own),  !json,
          !b_->fields.full(), b_->line.mended(), b_->line.unmended()};
}

field_name_lister field_reader::survey_wrapped(const wrapped_line& wrapped) {
  b_->texts.clear();
  b_->fields.clear();
  b_->of_line.survey_in(wrapped, b_->fields);
  return {{}, b_->fields.all(), false, !b_->fields.full()};
}

field_values field_reader::find_surveyed(std::string_view name) {
  b_->values.clear();
  const bool there = name == level_field ? b_->find_custom_level(b_->values)
                                         : b_->of_line.find_surveyed(name, b_->values);
  return {there ? truth::yes : truth::no, b_->values};
}

line_level field_reader::surveyed_level(std::string_view text) {
  return b_->level(text);
}

masked_line field_reader::shape(std::string_view text) {
  return b_->read_shape(text);
}

line_level field_reader::level(std::string_view text) {
  b_->read(text);
  return b_->level(text);
}

line_level field_reader::stated_level(std::string_view text) {
  b_->read(text);
  return b_->levels.of(b_->line);
}

line_level field_reader::implied_level(std::string_view text) {
  if (!mentions_failed_status(text)) return line_level::none;
  b_->read(text);
  return b_->level_by_status();
}

}  // namespace oklog
