// Summarizes the fields in a sample of lines, with their types and most frequent values. The
// summary helps users to choose their next query.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/query/coverage.h"
#include "oklog/query/fields.h"
#include "oklog/query/value_counts.h"
#include "oklog/record/record.h"

namespace oklog {

inline constexpr std::uint64_t sample_lines = 1000;
inline constexpr std::uint64_t sample_lines_max = 10'000;
// These limits bound memory use. Rare names and excess values of a name are omitted.
inline constexpr std::size_t sampled_names_max = 1000;
inline constexpr std::size_t sampled_values_max = 1000;

// Returns true for a label that oklog sets for its own use. Lists and hints omit it by default.
inline bool is_internal_label(std::string_view name) {
  return name.starts_with("oklog.");
}

class field_sample {
 public:
  explicit field_sample(const format_choice& formats = {}, bool lists_internal_labels = false)
      : formats_(formats),
        level_("level", extraction().with_formats(formats)),
        service_(service_field, extraction().with_formats(formats)),
        lists_internal_labels_(lists_internal_labels) {}

  // Adds the record's fields, and also its labels if they are known.
  void add(const record_view& r);
  std::uint64_t lines() const { return lines_; }

  // Returns {"fields":[{"name":"status","type":"number","lines":N,"values":[{"value":"200",
  // "lines":N}, ...]}, ...],"sample":{"lines":N,"of":N},"coverage":{...}}. The most common fields
  // come first. `of` is the requested number of lines. The entry for `service` has "derived":true
  // if all of its values come from `service_name`.
  std::string to_json(const coverage& c, std::uint64_t of, std::size_t values_max) const;

 private:
  struct seen {
    explicit seen(field_type t) : type(t), values(1, sampled_values_max) {}
    field_type type;
    value_counts values;
    std::string_view unit;  // This is "seconds" or "bytes" if all values have such a unit.
    std::uint64_t lines = 0;
    std::uint64_t last_line = 0;
    std::vector<std::string> of_line;  // The field's values in `last_line`.
  };
  void add(std::string_view name, std::string_view value, field_type type);

  const format_choice formats_;
  const field_name level_;
  const field_name service_;
  const bool lists_internal_labels_;
  bool has_own_service_ = false;  // True if some line has a field or label called `service`.
  field_reader reader_;
  bool omitted_ = false;  // If true, some names were omitted because of the limits.
  std::map<std::string, seen, std::less<>> names_;
  std::uint64_t lines_ = 0;
};

}  // namespace oklog
