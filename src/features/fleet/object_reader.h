// Reads and validates the members of one JSON object, with errors for people. Missing and null
// members get their defaults. Only the first error is kept; it begins with the member's name.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/json.h"
#include "oklog/base/result.h"

namespace oklog::fleet {

// Cuts to at most `bytes_max`, at the boundary of a character.
std::string shortened(std::string text, std::size_t bytes_max);

class object_reader {
 public:
  // `where` names the object in errors; it is empty for the top level.
  object_reader(const ordered_json& object, const std::string& where);

  std::string text(const char* name, std::size_t bytes_max);  // cuts longer texts
  std::uint64_t number(const char* name, std::uint64_t most = ~0ULL, std::uint64_t without = 0);
  double rate(const char* name);  // never negative
  bool flag(const char* name, bool without = false);
  std::vector<std::string> words(const char* name);  // a single text counts as a list

  // Calls fn(object_reader&) for each object of a list.
  template <class Fn>
  void each(const char* name, std::size_t most, Fn fn) {
    const ordered_json* const list = find(name);
    if (list == nullptr || !is_list(name, *list, most)) return;
    for (std::size_t i = 0; i < list->size() && wrong_.empty(); ++i) {
      object_reader one((*list)[i], where_ + name + "[" + std::to_string(i) + "]");
      fn(one);
      if (wrong_.empty()) wrong_ = one.wrong_;
    }
  }
  // Calls fn(object_reader&) for a nested object, if it is there.
  template <class Fn>
  void object(const char* name, Fn fn) {
    const ordered_json* const inner = find(name);
    if (inner == nullptr) return;
    object_reader one(*inner, where_ + name);
    fn(one);
    if (wrong_.empty()) wrong_ = one.wrong_;
  }

  // Refuses all other members.
  void only(std::initializer_list<std::string_view> names);
  void refuse(std::string_view name, const std::string& why);
  void take(const result<>& checked);                // its error must begin with a member's name
  const ordered_json* find(const char* name) const;  // null if missing, or after an error
  result<> done() const;                             // error: invalid

 private:
  bool is_list(const char* name, const ordered_json& value, std::size_t most);

  const ordered_json& object_;
  std::string where_;  // ends with a dot, or is empty
  std::string wrong_;
};

}  // namespace oklog::fleet
