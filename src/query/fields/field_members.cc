#include "query/fields/field_members.h"

#include <algorithm>
#include <bit>

#include "oklog/base/hash.h"

namespace oklog {
namespace {

// Returns true if the member `name` is either `path` itself or one of its parents.
bool leads_to(std::string_view name, std::string_view path) {
  return path.starts_with(name) && (path.size() == name.size() || path[name.size()] == '.');
}

field_type type_of(json_kind kind) {
  if (kind == json_kind::text) return field_type::text;
  return kind == json_kind::number ? field_type::number : field_type::boolean;
}

}  // namespace

bool field_members::find(std::string_view name, std::vector<std::string_view>& out) {
  values_ = &out;
  candidates_.clear();
  if (!json_.is_array()) return find_member(0, json_.end(), name);
  bool found = false;
  for (std::size_t i = 0; i < json_.end(); i = json_[i].next) {
    if (json_[i].kind == json_kind::object) found |= find_member(i + 1, json_[i].next, name);
  }
  return found;
}

// A dotted name can be written in several ways, such as {"a.b":1} or {"a":{"b":1}}. The last form
// that has a value wins. If one form is repeated, only its last member counts.
bool field_members::find_member(std::size_t first, std::size_t end, std::string_view path) {
  const std::size_t before = candidates_.size();
  for (std::size_t i = first; i < end; i = json_[i].next) {
    const std::string_view name = name_of(json_[i]);
    if (!leads_to(name, path)) continue;
    const auto mine = candidates_.begin() + static_cast<std::ptrdiff_t>(before);
    candidates_.erase(
        std::remove_if(mine, candidates_.end(),
                       [name](const candidate& c) { return c.name_size == name.size(); }),
        candidates_.end());
    candidates_.push_back({i, name.size()});
  }
  bool found = false;
  for (std::size_t i = candidates_.size(); i > before && !found; --i) {
    const candidate c = candidates_[i - 1];
    found = find_value(c.node, path.substr(c.name_size));
  }
  candidates_.resize(before);
  return found;
}

// `rest` is the path after the node's name, so it is either empty or starts with a dot.
bool field_members::find_value(std::size_t node, std::string_view rest) {
  if (rest.empty()) return take(node);
  const json_node& n = json_[node];
  if (n.kind == json_kind::object) return find_member(node + 1, n.next, rest.substr(1));
  bool found = false;
  if (n.kind == json_kind::array) {
    for (std::size_t i = node + 1; i < n.next; i = json_[i].next) found |= find_value(i, rest);
  }
  return found;
}

bool field_members::take(std::size_t node) {
  const json_node& n = json_[node];
  if (n.kind == json_kind::array) {
    for (std::size_t i = node + 1; i < n.next; i = json_[i].next) take(i);
  } else if (!n.holds_others() && n.kind != json_kind::null) {
    values_->push_back(value_of(n));
  }
  return n.kind != json_kind::null;
}

void field_members::list(field_list& out) {
  fields_ = &out;
  if (!json_.is_array()) return list_members(0, json_.end(), nullptr);
  for (std::size_t i = 0; i < json_.end(); i = json_[i].next) {
    if (json_[i].kind == json_kind::object) list_members(i + 1, json_[i].next, nullptr);
  }
}

void field_members::list_names(field_list& out) {
  fields_ = &out;
  list_names(0, json_.end(), json_.is_array(), {});
}

// `prefix` is empty, or ends with a dot.
void field_members::list_names(std::size_t first, std::size_t end, bool in_array,
                               std::string_view prefix) {
  for (std::size_t i = first; i < end && !fields_->full(); i = json_[i].next) {
    const json_node& n = json_[i];
    std::string_view inside = prefix;
    if (!in_array) {
      const std::string_view name = prefix.empty() ? name_of(n) : texts_.joined(prefix, name_of(n));
      if (name.size() >= field_name_bytes_max) continue;
      fields_->add(name, {}, field_type::text);
      if (n.holds_others()) inside = texts_.joined(name, ".");
    }
    if (n.holds_others()) list_names(i + 1, n.next, n.kind == json_kind::array, inside);
  }
}

// Marks the members in [first, end) of one object that a later member with the same name overrides.
// Returns an empty vector if there are none.
std::vector<bool> field_members::hidden_members(std::size_t first, std::size_t end) {
  name_bloom_filter sieve;
  bool any = false;
  for (std::size_t i = first; i < end && !any; i = json_[i].next)
    any = sieve.seen(name_of(json_[i]));
  if (!any) return {};
  std::vector<std::string_view> names;
  for (std::size_t i = first; i < end; i = json_[i].next) names.push_back(name_of(json_[i]));
  return repeated_names(names);
}

void field_members::list_members(std::size_t first, std::size_t end,
                                 const std::string_view* prefix) {
  const std::vector<bool> hidden = hidden_members(first, end);
  std::size_t number = 0;
  for (std::size_t i = first; i < end && !fields_->full(); i = json_[i].next) {
    if (!hidden.empty() && hidden[number++]) continue;
    std::string_view name = name_of(json_[i]);
    if ((prefix != nullptr ? prefix->size() : 0) + name.size() >= field_name_bytes_max) continue;
    if (prefix != nullptr) name = texts_.joined(*prefix, '.', name);
    if (json_[i].holds_others()) {
      list_inside(i, name);
    } else {
      list_value(json_[i], name);
    }
  }
}

void field_members::list_value(const json_node& n, std::string_view name) {
  if (n.kind != json_kind::null) fields_->add(name, value_of(n), type_of(n.kind));
}

void field_members::list_inside(std::size_t node, std::string_view name) {
  const json_node& n = json_[node];
  if (n.kind == json_kind::object) return list_members(node + 1, n.next, &name);
  for (std::size_t i = node + 1; i < n.next && !fields_->full(); i = json_[i].next) {
    if (json_[i].holds_others()) {
      list_inside(i, name);
    } else {
      list_value(json_[i], name);
    }
  }
}

std::vector<bool> repeated_names(const std::vector<std::string_view>& names) {
  constexpr std::uint32_t unused = UINT32_MAX;
  // The seed keeps a sender from choosing names that all fall into one slot.
  const auto seed = reinterpret_cast<std::uintptr_t>(names.data());
  std::vector<std::uint32_t> slots(std::bit_ceil(2 * names.size()), unused);
  std::vector<bool> hidden(names.size());
  for (std::uint32_t i = 0; i < names.size(); ++i) {
    std::size_t at = xxh3_64(names[i], seed) & (slots.size() - 1);
    while (slots[at] != unused && names[slots[at]] != names[i]) at = (at + 1) & (slots.size() - 1);
    if (slots[at] != unused) hidden[slots[at]] = true;
    slots[at] = i;
  }
  return hidden;
}

}  // namespace oklog
