// The log formats that a node, an agent or a command knows, and the choice among them that a query
// or an input makes. Both types are immutable, thread-safe and cheap to copy.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/query/formats/log_format.h"
#include "oklog/record/labels.h"

namespace oklog {

// Returns the formats that are part of oklog, sorted by name. The first call parses them.
std::span<const format_ptr> builtin_formats();
bool is_builtin_format(std::string_view name);

class format_set {
 public:
  format_set() = default;  // Has only the built-in formats.
  // Adds custom formats. Fails with `invalid` if there are more than `custom_formats_max`, if a
  // name repeats, or if it belongs to a built-in format.
  static result<format_set> make(std::vector<format_ptr> custom);
  // Has exactly these formats, which may have built-in names. custom() returns all of them.
  static format_set only(std::vector<format_ptr> formats);

  bool has_builtin() const { return has_builtin_; }  // False for the result of only().
  std::span<const format_ptr> custom() const;  // Sorted by name.
  std::vector<format_ptr> all() const;         // The custom formats come first.
  // Returns null if no format has this name.
  const format_ptr& find(std::string_view name) const;
  // Like find(), but fails with `invalid`. The message suggests a similar name, or lists the names.
  result<format_ptr> require(std::string_view name) const;

 private:
  std::shared_ptr<const std::vector<format_ptr>> custom_;
  bool has_builtin_ = true;
};

// Returns the value of the stream's `format_label`, or null. `labels` may be null.
const std::string* format_label_of(const label_set* labels);

// Decides which format applies to each stream.
class format_choice {
 public:
  // Each stream has the format that its `format_label` names, if that format is in `known`.
  format_choice() = default;
  explicit format_choice(format_set known) : known_(std::move(known)) {}
  // Every stream has this format, or no format if it is null.
  static format_choice forced(format_ptr format);

  bool is_forced() const { return is_forced_; }
  const format_ptr& forced_format() const { return forced_; }
  const format_set& known() const { return known_; }

  // Returns null if the stream has no format. `labels` may be null.
  const log_format* format_of(const label_set* labels) const;
  // Returns true if the stream's format can give this field.
  bool has_field(const label_set* labels, std::string_view name) const;
  // Returns true if the format of any stream could give this field.
  bool may_have_field(std::string_view name) const { return !with_field(name).empty(); }
  // Returns those formats. They stay valid as long as this object or a copy of it exists.
  std::vector<const log_format*> with_field(std::string_view name) const;

 private:
  format_set known_;
  format_ptr forced_;
  bool is_forced_ = false;
};

}  // namespace oklog
