// Looks up the fields of a record, parsing its text on demand. The sources are, in order: the
// stream's labels and topic, its CSV columns, its log format, the text (JSON, key=value, access log
// or syslog), and any line embedded in the text. The first source that has the name wins, except
// that labels which a line's own fields may override ("yielding" labels, see pushed_labels.h) come
// last.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/find_bytes.h"
#include "oklog/query/derived_labels.h"
#include "oklog/query/extraction.h"
#include "oklog/query/level.h"
#include "oklog/query/wrapped_line.h"
#include "oklog/record/labels.h"
#include "oklog/record/record.h"

namespace oklog {

inline constexpr std::size_t field_name_bytes_max = 256;  // Longer names are not listed.
inline constexpr std::size_t fields_max = 10'000;         // The most fields listed for one line.

// The version of the parsing rules. Results may be cached or merged between nodes only within one
// version. Increase this number whenever a line's fields or level may change.
inline constexpr std::uint32_t field_rules = 7;

// The `path` of a request without its query. It is derived from `path` whenever it is read, so
// surveys and summaries never include it.
inline constexpr std::string_view url_path_field = "url_path";
inline std::string_view without_url_query(std::string_view path) {
  return path.substr(0, path.find('?'));
}

// Returns the oldest version of the rules that reads this field as the current version does.
inline std::uint32_t oldest_rules_for(std::string_view name) {
  const bool is_level = name == "level";
  name = without_wrappers(name);
  for (const std::string_view corrected : {"client", "user", "method", "path", "url_path",
                                           "protocol", "status", "bytes", "referer", "agent"}) {
    if (name == corrected) return 7;
  }
  return is_level ? 7 : 4;
}
// Returns true if a column or summary that was written under `rules` is valid for this field.
inline bool is_valid_for(std::string_view name, std::uint32_t rules) {
  return rules >= oldest_rules_for(name) && rules <= field_rules;
}
// Returns true if the levels that were stored under `rules` are valid, apart from those that a
// request's status may have decided. These are `error` and the absence of a level.
inline bool has_valid_stated_levels(std::uint32_t rules) {
  return rules >= 5 && rules <= field_rules;
}

// A field that holds every line's pattern (shape.h). Conditions refer to patterns by their IDs.
inline constexpr std::string_view pattern_field = "_pattern";

// Conditions use three-valued logic, because unknown labels are not the same as no labels.
enum class truth : std::uint8_t { no, yes, unknown };

// The topic and, if they are known, the labels of a record's stream.
struct record_origin {
  std::string_view topic;
  const label_set* labels = nullptr;  // Null if the labels are unknown.
};
inline record_origin origin_of(const record_view& r) {
  return {r.topic, r.labels != nullptr ? r.labels->get() : nullptr};
}

// Selects the form of `pattern_field`. `shown` is the text for users, and `whole` is the full
// pattern for comparison with IDs. `whole_and_old` also has the pattern under `old_shape_rules`.
// If the message is not on an entry's first line, both also have the pattern of that first line.
enum class pattern_form : std::uint8_t { none, shown, whole, whole_and_old };

// A field name, prepared for lookups. Immutable and thread-safe.
class field_name {
 public:
  // Accepts `host`, `text.host` (never the label), `label.host` (only the label) or `_stream.host`
  // (the label as Loki clients see it, in derived_labels.h). Dots select nested members. A name
  // that is defined in `extracted` refers only to that field. A log format provides only names
  // without a prefix.
  explicit field_name(std::string_view name, const extraction& extracted = {});

  // Returns the name without a `text.`, `label.` or `_stream.` prefix.
  const std::string& name() const { return name_; }
  bool is_topic() const { return topic_; }
  bool is_derived() const { return derived_; }
  bool is_level() const { return level_; }
  bool is_pattern() const { return pattern_ != pattern_form::none; }
  pattern_form shape_form() const { return pattern_; }
  void set_shape_form(pattern_form form) { pattern_ = form; }
  // Returns true for `service_name`, and for `service` if it falls back to that name.
  bool is_service() const {
    return is_service_alias() || (name_ == service_name_label && labels_ && text_);
  }
  // Returns true if this is `service`, and a line without it gets the value of `service_name`. That
  // value may be in the text, so a summary or column of `service` alone is not enough (rule K76).
  bool is_service_alias() const { return may_be_alias_ && label_rules_ > first_label_rules; }
  // Returns true if the versions of the label rules (extraction.h) read this name differently.
  bool depends_on_label_rules() const { return may_be_alias_; }
  std::uint32_t label_rules() const { return label_rules_; }
  // Returns true if the origin that a node adds to a push (pushed_labels.h) can change the value.
  bool depends_on_origin() const;
  // Returns the labels that this name may read. The first version of the label rules hides an
  // added origin (rule K75). `labels` may be null.
  const label_set* visible_labels(const label_set* labels) const {
    return labels != nullptr && label_rules_ == first_label_rules ? &labels->as_sent() : labels;
  }
  // Makes `service` refer only to a field or label with that name.
  void remove_alias() { may_be_alias_ = false; }
  // Returns true if this is the alias, and the `service_name` of this stream's lines is consulted.
  bool reads_stated_service(const label_set* labels) const;
  // Returns true if lines that lack the field inherit a value from the stream. The value is the
  // stream's `service_name` or a yielding label (pushed_labels.h).
  bool has_fallback(const label_set* labels) const;
  // Returns the inherited value, or nullopt if there is none or it needs a topic and none is given.
  std::optional<std::string_view> fallback(const record_origin& origin) const;
  // Returns true if the value is computed from the whole line, so no summary or column stores it.
  bool is_computed() const { return is_pattern() || extracted_ != nullptr || has_forced_format_; }
  // Returns the stream's log format if it can provide this field, or else null. Summaries and
  // columns know nothing of such a field (rule L14).
  const log_format* format_for(const label_set* labels) const;
  // Returns true if format_for() can return a format for some stream.
  bool may_have_format() const { return !providers_.empty(); }
  // Returns true if both names were made with the same choice of formats.
  bool shares_formats_with(const field_name& other) const;
  bool asks_labels() const { return labels_; }
  bool asks_text() const { return text_; }
  // Returns null unless the query defines the field with `extract`.
  const extracted_field* extracted() const { return extracted_.get(); }
  // Returns true if the name's last part appears verbatim in every line that has the field. This is
  // false for positional fields and for names that may be written with escapes.
  bool is_written() const { return written_; }
  const std::string& last_part() const { return last_part_.needle(); }
  // Returns false if a quick test shows that the text cannot have this field.
  bool may_be_in(std::string_view text) const {
    return !written_ || last_part_.find(text) != std::string_view::npos;
  }

 private:
  std::shared_ptr<const extracted_field> extracted_;
  std::string name_;
  bool derived_;
  bool topic_;
  bool level_;
  pattern_form pattern_;
  bool labels_ = true;
  bool text_ = true;
  bool may_be_alias_;
  std::uint32_t label_rules_;
  format_choice formats_;
  std::vector<const log_format*> providers_;  // The formats that can give this field.
  bool has_forced_format_;  // True if the query applies a format with this field to all streams.
  bool written_;
  byte_finder last_part_;
};

// The values of one field in a record: a single value, or each element of an array. An object or an
// empty array exists but has no values.
struct field_values {
  truth there = truth::no;
  std::span<const std::string_view> values;
};

enum class field_type : std::uint8_t { text, number, boolean };

struct text_field {
  std::string_view name;   // Nested members are joined with dots, as in `user.id`.
  std::string_view value;  // decoded
  field_type type;
};

// Lists all possible field names in a line that are shorter than `field_name_bytes_max`, including
// the names of objects. Names may repeat.
struct field_name_lister {
  std::span<const text_field> own;
  std::span<const text_field> wrapped;  // From embedded lines. Only the names are valid.
  bool has_values = false;  // If true, the last entry for a name in `own` holds its value.
  bool complete = true;     // False if there were too many names to list.
  // If the line has an object that is not valid JSON, its values point into this repaired copy.
  std::string_view mended = {};
  std::string_view unmended = {};  // The rest of the line, starting at that object.
};

struct masked_line {
  std::string_view text;
  line_level level = line_level::none;
};

// Reads the fields of records, which are passed without their line feed. Each thread needs its own
// reader. Results are valid until the next call, and only while the arguments exist.
class field_reader {
 public:
  field_reader();
  ~field_reader();
  field_reader(field_reader&&) noexcept;
  field_reader& operator=(field_reader&&) noexcept;

  // Looks only at the topic and labels. The result is unknown if the text must be read, or if the
  // name needs labels that are unknown. A derived label is unknown only if it needs the topic.
  field_values find(const field_name& name, const record_origin& origin);
  field_values find(const field_name& name, const record_origin& origin, std::string_view text);
  // Looks only at the text, without the name's fallback. REQUIRES: name.asks_text(), and no label
  // sets the field. To parse a text only once, share `parsed` (initially false) between calls.
  field_values find_in_text(const field_name& name, const record_origin& origin,
                            std::string_view text, bool& parsed);
  // Looks up a field that the outer line lacks in an embedded line. REQUIRES: !name.is_level().
  field_values find_wrapped(const field_name& name, const wrapped_line& wrapped);
  // Returns true if the name is a CSV column of the stream and the text is a header or comment.
  bool is_heading_of(const field_name& name, const record_origin& origin, std::string_view text);

  // Returns all fields of the text, including `level` if it has one, but no labels. Each name
  // occurs once, except for array elements. `labels` are the stream's labels, which may name CSV
  // columns and a log format, or null if they are unknown.
  std::span<const text_field> all(std::string_view text, const label_set* labels = nullptr,
                                  const format_choice& formats = {});
  // Returns only the fields that the stream's log format provides, and that no label overrides.
  std::span<const text_field> format_fields(std::string_view text, const label_set* labels,
                                            const format_choice& formats);

  // Lists all field names of a line while parsing it only once.
  field_name_lister survey(std::string_view text);
  field_name_lister survey_wrapped(const wrapped_line& wrapped);
  // Call these two after survey(). find_surveyed() skips embedded lines and keeps the survey valid.
  // Use it for `level` only if surveyed_level() has found none, or else directly after level().
  field_values find_surveyed(std::string_view name);
  line_level surveyed_level(std::string_view text);

  // These use only the text and ignore labels.
  line_level level(std::string_view text);
  masked_line shape(std::string_view text);
  // level() returns the level written in the line, or else the implied `error` of a failed request.
  line_level stated_level(std::string_view text);
  line_level implied_level(std::string_view text);

 private:
  field_values find_stated(const field_name& name, const record_origin& origin,
                           std::string_view text);
  field_values find_by_own_name(const field_name& name, const record_origin& origin,
                                std::string_view text, bool& parsed);

  struct buffers;
  std::unique_ptr<buffers> b_;
};

}  // namespace oklog
