// A log format describes the entries of one program: where an entry begins, and where its time,
// level, message and fields are. docs/reference/formats.md describes the YAML that defines one.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/query/field_texts.h"
#include "oklog/query/level.h"

namespace oklog {

// The label that names the format of a stream.
inline constexpr std::string_view format_label = "oklog.format";
// Queries accept either name, because most Loki clients do not allow dots in the name of a label.
inline constexpr std::array<std::string_view, 2> format_labels{format_label, "oklog_format"};
// The value of `-format` that turns formats off. No format may have this name.
inline constexpr std::string_view no_format = "none";

inline constexpr std::size_t format_bytes_max = std::size_t{32} * 1024;  // With its samples.
inline constexpr std::size_t custom_formats_max = 64;

struct format_field {
  std::string_view name;
  std::string_view value;  // Never empty.
};

// The parts of one entry. The views point into the entry's text, the format or `texts`, and they
// are valid until the next read. Reuse one instance for each thread.
struct format_entry {
  std::string_view time;                // The timestamp as it is written, or "".
  line_level level = line_level::none;  // If this is `none`, the general rules decide.
  std::vector<format_field> fields;     // Each name occurs once. `level` is listed, `time` is not.
  field_texts texts;
  std::size_t recent_rule = SIZE_MAX;  // The pattern that read() may try first next time.

  // Returns "" if the entry lacks the field.
  std::string_view find(std::string_view name) const;
};

// Describes how a single line relates to a format.
struct line_fit {
  enum class role : std::uint8_t { none, begins_entry, continues_entry };
  role fits = role::none;
  bool common = false;        // True if other programs write such lines too.
  std::size_t following = 0;  // The number of following lines that always belong to the entry.
  std::size_t strength = 0;   // This is higher if the format prescribes more of the line.
  std::string_view time = {};  // The line's timestamp as it is written, or "".
};

struct format_rules;

// Immutable and thread-safe. Reading costs time in proportion to the length of the text.
class log_format {
 public:
  explicit log_format(std::unique_ptr<const format_rules> rules);
  ~log_format();
  log_format(const log_format&) = delete;
  log_format& operator=(const log_format&) = delete;

  const std::string& name() const;
  const std::string& description() const;
  // Returns the name of the program that writes this format, or "" if many programs do.
  const std::string& service() const;
  // Returns true if the path of a file, or the name of a unit, program or container, suggests this
  // format.
  bool is_hinted_by(std::string_view source) const;
  // Returns true if the format's lines may follow a syslog header, in a file that programs share.
  bool is_syslog() const;
  // Returns true if lines without a timestamp belong to the entry before them.
  bool is_multiline() const;

  // Returns the YAML as its author wrote it.
  const std::string& text() const;
  // Returns one line of JSON with everything that affects how lines are read, and so without the
  // description and the samples. Equal definitions read all lines equally.
  const std::string& definition() const;

  // Returns the sorted names of all fields that read() can give. `level` is among them only if the
  // format can set the level.
  std::span<const std::string> field_names() const;
  bool has_field(std::string_view name) const;
  // Returns true if only the format may give this field to an entry that fits. The general rules
  // would also find a pair such as `user=root` in text that a visitor chose.
  bool reserves_field(std::string_view name) const;
  // Returns true if every value of the field is a part of its entry, apart from colours. This is
  // false for the level, and for numbers to which the format appends a unit.
  bool quotes_field(std::string_view name) const;

  // Reads a stored entry, which may have several lines but no final line feed. Returns false, and
  // leaves `entry` empty, if the text does not fit. If `wanted` is the name of a field, other
  // fields may be left out, which is faster. Colours, a syslog header and the `pid=N` that the
  // journal input appends are ignored.
  bool read(std::string_view text, format_entry& entry, std::string_view wanted = {}) const;
  // Examines a single line without its line feed.
  line_fit fit(std::string_view line) const;

 private:
  std::unique_ptr<const format_rules> rules_;
};

using format_ptr = std::shared_ptr<const log_format>;

// Parses YAML or JSON with one format in each document, and checks each format against its samples.
// Errors are `invalid`, and begin with "line N: ".
result<std::vector<format_ptr>> parse_formats(std::string text);
// Like parse_formats(), but requires exactly one format.
result<format_ptr> parse_format(std::string text);
// Returns the sample entries in the format's YAML.
std::vector<std::string> format_sample_texts(const log_format& format);
// Parses the result of definition(), which has no samples.
result<format_ptr> parse_format_definition(std::string definition);

}  // namespace oklog
