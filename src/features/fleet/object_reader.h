// Reads and validates the fields of a JSON object. Missing and null fields get default values. Only
// the first error is kept, and its human-readable message begins with the field's name.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/json.h"
#include "oklog/base/result.h"

namespace oklog::fleet {

// Truncates `text` to at most `bytes_max` bytes without splitting a character.
std::string shortened(std::string text, std::size_t bytes_max);

class object_reader {
 public:
  // `where` is the object's name in error messages, and is empty for the top-level object.
  object_reader(const ordered_json& object, const std::string& where);

  std::string text(const char* name, std::size_t bytes_max);  // Truncates longer strings.
  std::uint64_t number(const char* name, std::uint64_t most = ~0ULL, std::uint64_t without = 0);
  double rate(const char* name);  // Never negative.
  bool flag(const char* name, bool without = false);
  std::vector<std::string> words(const char* name);  // Also accepts a single string.

  // Calls fn(object_reader&) for each object in the list `name`.
  template <class Fn>
  void each(const char* name, std::size_t most, Fn fn) {
    const ordered_json* const list = find(name);
    if (list == nullptr || !is_list(name, *list, most)) return;
    for (std::size_t i = 0; i < list->size() && !failure_; ++i) {
      object_reader one((*list)[i], where_ + name + "[" + std::to_string(i) + "]");
      fn(one);
      take_error_of(one);
    }
  }
  // Calls fn(object_reader&) for the nested object `name`, if it exists.
  template <class Fn>
  void object(const char* name, Fn fn) {
    const ordered_json* const inner = find(name);
    if (inner == nullptr) return;
    object_reader one(*inner, where_ + name);
    fn(one);
    take_error_of(one);
  }

  // Records an error if the object has a key that is not in `names`.
  void only(std::initializer_list<std::string_view> names);
  void refuse(std::string_view name, const std::string& why);
  void take(const result<>& checked);                // The error's key must be a field name.
  const ordered_json* find(const char* name) const;  // Null if missing, or after an error.
  result<> done() const;                             // error: invalid

 private:
  bool is_list(const char* name, const ordered_json& value, std::size_t most);
  void take_error_of(const object_reader& inner);

  const ordered_json& object_;
  std::string where_;  // Empty, or ends with a dot.
  std::optional<error> failure_;
};

}  // namespace oklog::fleet
