// Fields that a query defines with a regex, as in `extract=took (?P<ms>\d+)ms`. Each named group
// becomes a field whose value comes from the first match in the line. An extracted field hides any
// label or field with the same name. An `extraction` also holds the query's choice of log formats,
// which define further fields. Immutable and thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/query/formats/format_set.h"

namespace re2 {
class RE2;
}

namespace oklog {

inline constexpr std::size_t extract_patterns_max = 8;
inline constexpr int extract_groups_max = 32;  // Per regex, including unnamed groups.

// The versions of the rules that decide what the name of a label means (see label_rules.h). Up to
// oklog 0.7.0, `service` is only a field or label with that name. Since version 2, it falls back to
// `service_name`.
inline constexpr std::uint32_t first_label_rules = 1;
inline constexpr std::uint32_t current_label_rules = 2;

class extracted_field {
 public:
  extracted_field(std::string name, std::shared_ptr<const re2::RE2> regex, int group)
      : name_(std::move(name)), regex_(std::move(regex)), group_(group) {}

  const std::string& name() const { return name_; }
  // Returns nullopt if the regex does not match, or if this group is not part of the match. The
  // value points into `line`, or into `buffer` if the line is not valid UTF-8.
  std::optional<std::string_view> find(std::string_view line, std::string& buffer) const;

 private:
  std::string name_;
  std::shared_ptr<const re2::RE2> regex_;
  int group_;
};

class extraction {
 public:
  extraction() = default;  // Defines only the fields of the built-in formats.
  // Fails with `invalid` if a regex does not compile or has no named group, or if a name repeats.
  static result<extraction> make(const std::vector<std::string>& patterns, bool ignore_case);

  const std::vector<std::string>& patterns() const { return patterns_; }
  const std::vector<std::shared_ptr<const extracted_field>>& fields() const { return fields_; }
  // Returns null if no regex defines the name.
  std::shared_ptr<const extracted_field> find(std::string_view name) const;

  const format_choice& formats() const { return formats_; }
  extraction with_formats(format_choice formats) const;
  std::uint32_t label_rules() const { return label_rules_; }
  extraction with_label_rules(std::uint32_t version) const;

 private:
  result<> add(const std::string& pattern, bool ignore_case);

  std::vector<std::string> patterns_;
  std::vector<std::shared_ptr<const extracted_field>> fields_;
  format_choice formats_;
  std::uint32_t label_rules_ = current_label_rules;
};

}  // namespace oklog
