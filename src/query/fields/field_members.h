// Looks up the members of a JSON object by name. Dots select nested members, so `user.id` is found
// in both {"user":{"id":7}} and {"user.id":7}. An array yields all its elements. If a name is
// repeated, the last value wins.
#pragma once

#include <string_view>
#include <vector>

#include <array>
#include <cstdint>
#include "oklog/query/field_texts.h"
#include "oklog/query/json_object.h"
#include "query/fields/field_list.h"

namespace oklog {

// A small Bloom filter that rules out repeated names in one pass. It can be small because a line
// typically has a few dozen names and rarely repeats one.
class name_bloom_filter {
 public:
  // Adds the name, and returns true if it may have been added before.
  bool seen(std::string_view name) {
    const std::uint32_t mark = mark_of(name);
    const std::uint64_t bit = std::uint64_t{1} << mark % 64;
    const bool was = (seen_[mark / 64] & bit) != 0;
    seen_[mark / 64] |= bit;
    return was;
  }

 private:
  static std::uint32_t mark_of(std::string_view name) {
    if (name.empty()) return 0;
    const auto byte = [name](std::size_t i) {
      return static_cast<std::uint32_t>(static_cast<unsigned char>(name[i]));
    };
    const std::uint32_t some = byte(0) | byte(name.size() / 2) << 8 | byte(name.size() - 1) << 16 |
                               static_cast<std::uint32_t>(name.size()) << 24;
    return some * 0x9e3779b1U >> 22;
  }

  std::array<std::uint64_t, 16> seen_{};
};

// Element i of the result is true if a later name equals names[i].
std::vector<bool> repeated_names(const std::vector<std::string_view>& names);

class field_members {
 public:
  // Decoded strings are stored in `texts`.
  field_members(const json_object& json, field_texts& texts) : json_(json), texts_(texts) {}

  // Appends the member's values to `out`. Returns true if the member exists.
  bool find(std::string_view name, std::vector<std::string_view>& out);
  // Appends all members that have values, up to fields_max. Skips names longer than
  // field_name_bytes_max.
  void list(field_list& out);
  // Like list(), but omits the values and includes objects, arrays and overridden members.
  void list_names(field_list& out);

 private:
  struct candidate {
    std::size_t node;
    std::size_t name_size;
  };

  std::string_view name_of(const json_node& n) {
    return json_.any_escape() ? texts_.decoded(json_.name(n)) : json_.name(n);
  }
  std::string_view value_of(const json_node& n) {
    return json_.any_escape() ? texts_.decoded(json_.value(n)) : json_.value(n);
  }
  bool find_member(std::size_t first, std::size_t end, std::string_view path);
  bool find_value(std::size_t node, std::string_view rest);
  bool take(std::size_t node);
  std::vector<bool> hidden_members(std::size_t first, std::size_t end);
  void list_members(std::size_t first, std::size_t end, const std::string_view* prefix);
  void list_names(std::size_t first, std::size_t end, bool in_array, std::string_view prefix);
  void list_value(const json_node& n, std::string_view name);
  void list_inside(std::size_t node, std::string_view name);

  const json_object& json_;
  field_texts& texts_;
  std::vector<candidate> candidates_;
  std::vector<std::string_view>* values_ = nullptr;
  field_list* fields_ = nullptr;
};

}  // namespace oklog
