#include "columns/fragment_table.h"

#include <algorithm>

#include "columns/format.h"

namespace oklog::columns {

void fragment_table::clear() {
  names_.clear();
  keys_.clear();
  pieces_.assign(2, {});
  pieces_[line_begin_piece].has_value = false;
  keys_.add("0");  // A placeholder that is too short to equal a real key.
  keys_.add("1");
}

fragment_number fragment_table::add(fragment_number before, const fragment_key& key) {
  key_bytes_.clear();
  put_text(key_bytes_, key.literal);
  key_bytes_ += key.has_value ? static_cast<char>(key.kind) : '\0';
  key_bytes_ += key.in_object ? '\1' : '\0';
  put_varint(key_bytes_, key.name);
  put_int(key_bytes_, key.object_begin);
  for (const std::uint32_t name : key.containers) put_varint(key_bytes_, name);
  const auto number = static_cast<fragment_number>(keys_.add(key_bytes_));
  if (number == pieces_.size()) {
    const auto has_role = [this](std::uint32_t name) {
      return rules_.role(names_[name]) != level_role::none;
    };
    pieces_.push_back(
        {key, rules_.role(names_[key.name]), std::ranges::any_of(key.containers, has_role), {}});
  }
  std::vector<fragment_number>& followers = pieces_[before].followers;
  if (std::ranges::find(followers, number) == followers.end()) followers.push_back(number);
  return number;
}

bool fragment_table::repeats_a_name(std::span<const fragment_number> path) {
  names_.begin_line();
  for (const fragment_number number : path) {
    const piece& p = pieces_[number];
    for (const std::uint32_t name : p.containers) {
      if (names_.repeats(name)) return true;
    }
    // Positional fields are not checked, because they never repeat and named fields override them.
    const bool counts = p.has_value && p.kind != value_kind::token && p.kind != value_kind::head;
    if (counts && names_.repeats(p.name)) return true;
  }
  return false;
}

}  // namespace oklog::columns
