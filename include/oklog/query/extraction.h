// Fields that a question defines for itself: `extract=took (?P<ms>\d+)ms`. Each named group of a
// regular expression is a field, whose value is what the group captures in the first match in a
// line. It hides any label or field of the same name. Immutable and thread-safe.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"

namespace re2 {
class RE2;
}

namespace oklog {

inline constexpr std::size_t extract_patterns_max = 8;
inline constexpr int extract_groups_max = 32;  // of one pattern, with or without a name

class extracted_field {
 public:
  extracted_field(std::string name, std::shared_ptr<const re2::RE2> regex, int group)
      : name_(std::move(name)), regex_(std::move(regex)), group_(group) {}

  const std::string& name() const { return name_; }
  // Nothing if the pattern does not match, or matches without this group. The value lies in `line`,
  // or in `buffer` if the line is not valid UTF-8.
  std::optional<std::string_view> find(std::string_view line, std::string& buffer) const;

 private:
  std::string name_;
  std::shared_ptr<const re2::RE2> regex_;
  int group_;
};

class extraction {
 public:
  extraction() = default;  // defines no field
  // Error: invalid, if a pattern does not compile or has no named group, or a name comes twice.
  static result<extraction> make(const std::vector<std::string>& patterns, bool ignore_case);

  const std::vector<std::string>& patterns() const { return patterns_; }
  const std::vector<std::shared_ptr<const extracted_field>>& fields() const { return fields_; }
  // Null if no pattern defines that name.
  std::shared_ptr<const extracted_field> find(std::string_view name) const;

 private:
  result<> add(const std::string& pattern, bool ignore_case);

  std::vector<std::string> patterns_;
  std::vector<std::shared_ptr<const extracted_field>> fields_;
};

}  // namespace oklog
