// Reads the fields of an alert's or managed output's document. Errors name the invalid field.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "features/standing/alert_rule.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/json.h"
#include "oklog/query/terminal.h"

namespace oklog::standing {

// Reads fields one at a time and keeps the first error.
class rule_reader {
 public:
  explicit rule_reader(const ordered_json& from) : from_(from) {}

  void text(const char* name, std::string& into) {
    if (const ordered_json* value = given(name)) {
      if (!value->is_string()) return refuse(name, "expected a string");
      into = value->get<std::string>();
    }
  }
  void time(const char* name, duration& into, duration least, duration most,
            const char* example = "5m or 1h30m") {
    std::string written;
    text(name, written);
    if (written.empty() || wrong_) return;
    const auto read = parse_duration(written);
    if (!read || *read < least || *read > most) {
      return refuse(name, excerpt(written) + ": expected a duration from " + short_duration(least) +
                              " to " + short_duration(most) + ", such as " + example);
    }
    into = *read;
  }
  void number(const char* name, std::optional<std::uint64_t>& into, std::uint64_t least) {
    const ordered_json* value = given(name);
    if (value == nullptr) return;
    if (!value->is_number_unsigned() || value->get<std::uint64_t>() < least ||
        value->get<std::uint64_t>() > alert_threshold_max) {
      return refuse(name, "expected a whole number from " + std::to_string(least) + " to " +
                              std::to_string(alert_threshold_max));
    }
    into = value->get<std::uint64_t>();
  }
  void texts(const char* name, std::vector<std::string>& into, std::size_t most) {
    const ordered_json* value = given(name);
    if (value == nullptr) return;
    if (!value->is_array()) return refuse(name, "expected a list of strings");
    for (const ordered_json& one : *value) {
      if (!one.is_string() || one.get_ref<const std::string&>().empty()) {
        return refuse(name, "expected a list of non-empty strings");
      }
      into.push_back(one.get<std::string>());
    }
    if (into.size() > most) refuse(name, "at most " + std::to_string(most) + " are allowed");
  }
  void settings(const char* name, std::map<std::string, std::string>& into) {
    const ordered_json* value = given(name);
    if (value == nullptr) return;
    if (!value->is_object()) return refuse(name, "expected an object");
    for (const auto& [key, one] : value->items()) {
      if (!one.is_string()) return refuse(name, excerpt(key) + ": expected a string");
      into[key] = one.get<std::string>();
    }
  }
  void yes_or_no(const char* name, bool& into) {
    if (const ordered_json* value = given(name)) {
      if (!value->is_boolean()) return refuse(name, "expected true or false");
      into = value->get<bool>();
    }
  }
  const std::optional<error>& wrong() const { return wrong_; }

 private:
  // Returns nullptr if the field is missing or null.
  const ordered_json* given(const char* name) const {
    const auto at = from_.find(name);
    return at == from_.end() || at->is_null() ? nullptr : &*at;
  }
  void refuse(const char* name, const std::string& expected) {
    if (!wrong_) wrong_ = invalid_key(name, expected);
  }

  const ordered_json& from_;
  std::optional<error> wrong_;
};

}  // namespace oklog::standing
