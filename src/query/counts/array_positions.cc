#include "query/counts/array_positions.h"

#include <algorithm>

#include "oklog/base/bytes.h"
#include "oklog/query/grouping.h"

namespace oklog {
namespace {

constexpr std::size_t path_step_bytes = 2 * sizeof(std::uint32_t);
constexpr std::size_t path_steps_max = 8;
constexpr unsigned placed_documents_max = 3;  // The maximum nesting depth.

}  // namespace

bool paths_agree(std::string_view a, std::string_view b) {
  for (std::size_t i = 0; i + path_step_bytes <= a.size(); i += path_step_bytes) {
    for (std::size_t k = 0; k + path_step_bytes <= b.size(); k += path_step_bytes) {
      const bool same_array = get_int<std::uint32_t>(&a[i]) == get_int<std::uint32_t>(&b[k]);
      if (same_array && get_int<std::uint64_t>(&a[i]) != get_int<std::uint64_t>(&b[k]))
        return false;
    }
  }
  return true;
}

std::span<const std::string_view> array_positions::of(std::string_view name) {
  places_.clear();
  if (line_.has_json() || line_.has_json_within()) visit_document({line_.json(), 0, 0}, name);
  return places_;
}

void array_positions::visit_document(const document& in, std::string_view name) {
  if (in.json.is_array()) return visit_elements(in, 0, in.json.end(), name);
  const std::size_t before = places_.size();
  visit_members(in, 0, in.json.end(), name);
  for (std::size_t node = 0; node < in.json.end() && places_.size() == before; ++node) {
    visit_inner(in, node, name);
  }
}

void array_positions::visit_inner(const document& in, std::size_t node, std::string_view name) {
  const std::string_view text = in.json.value(in.json[node]);
  if (in.depth == placed_documents_max || text.find('{') == text.npos) return;
  field_line inner;
  inner.read(texts_.decoded(text), texts_);
  constexpr std::uint32_t spread = 0x9e3779b1;
  const std::uint32_t mark = (in.mark + static_cast<std::uint32_t>(node) + 1) * spread;
  if (inner.has_json() || inner.has_json_within())
    visit_document({inner.json(), mark, in.depth + 1}, name);
}

void array_positions::visit_members(const document& in, std::size_t first, std::size_t end,
                                    std::string_view name) {
  for (std::size_t node = first; node < end; node = in.json[node].next) {
    const std::string_view member = texts_.decoded(in.json.name(in.json[node]));
    if (name == member || (name.starts_with(member) && name[member.size()] == '.')) {
      visit_value(in, node, name.substr(std::min(member.size() + 1, name.size())));
    }
  }
}

void array_positions::visit_elements(const document& in, std::size_t first, std::size_t end,
                                     std::string_view name) {
  const std::size_t outer = path_.size();
  if (outer == path_steps_max * path_step_bytes) return;
  for (std::size_t node = first; node < end; node = in.json[node].next) {
    put_int(path_, in.mark + static_cast<std::uint32_t>(first));
    put_int(path_, static_cast<std::uint32_t>(node));
    const std::size_t before = places_.size();
    visit_value(in, node, name);
    if (places_.size() == before) add(false);
    path_.resize(outer);
  }
}

// `name` is the part of the field's name that remains below this node.
void array_positions::visit_value(const document& in, std::size_t node, std::string_view name) {
  const json_node& n = in.json[node];
  if (n.kind == json_kind::array) {
    visit_elements(in, node + 1, n.next, name);
  } else if (name.empty()) {
    if (n.kind != json_kind::object && n.kind != json_kind::null) add(true);
  } else if (n.kind == json_kind::object) {
    visit_members(in, node + 1, n.next, name);
  } else {
    visit_inner(in, node, name);
  }
}

void array_positions::add(bool has_value) {
  const char flag = has_value ? 1 : 0;
  if (places_.size() <= group_values_max) places_.push_back(texts_.joined({&flag, 1}, path_));
}

}  // namespace oklog
