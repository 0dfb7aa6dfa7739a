#include "columns/name_table.h"

#include <algorithm>

#include "oklog/columns/line_rules.h"

namespace oklog::columns {

void name_table::clear() {
  names_.clear();
  states_.clear();
  add({});
}

std::uint32_t name_table::add(std::string_view name) {
  const std::uint32_t number = names_.add(name);
  if (number < states_.size()) return number;
  states_.emplace_back();
  std::string field = column_name(number);
  std::erase_if(field, [](char c) { return c == '[' || c == ']'; });
  const std::size_t mark = name.rfind(member_mark);
  const state s{.is_element = name.ends_with("[]"),
                .object = mark == name.npos ? 0 : add(name.substr(0, mark)),
                .field = add(field)};
  states_[number] = s;
  return number;
}

std::string name_table::column_name(std::uint32_t name) const {
  std::string text(names_[name]);
  std::replace(text.begin(), text.end(), member_mark, '.');
  return text;
}

}  // namespace oklog::columns
