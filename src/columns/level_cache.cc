#include "columns/level_cache.h"

#include "columns/format.h"

namespace oklog::columns {
namespace {

constexpr std::size_t level_keys_max = 4096;
constexpr std::size_t level_key_bytes_max = 128;

}  // namespace

void level_cache::find_levels(const cut_text& cut, const fragment_table& pieces,
                              std::vector<std::string_view>& out) {
  keys_.clear();
  levels_.clear();
  out.clear();
  out.reserve(cut.lines.size());
  for (const cut_line& line : cut.lines) {
    if (!line.level.empty()) {
      out.push_back(line.level);
      continue;
    }
    const std::string_view text = cut.view(line.text);
    const bool has_object = pieces[cut.path_of(line).back()].in_object;
    out.push_back(has_object && rules_.object_decides_level(text)
                      ? level_of_object(cut, pieces, line)
                      : rules_.level(text));
  }
}

// Returns the cached level for `key_`, and calls find() on a cache miss.
template <class Find>
std::string_view level_cache::remembered(Find&& find) {
  if (key_.size() > level_key_bytes_max) return find();
  if (levels_.size() == level_keys_max) {
    keys_.clear();
    levels_.clear();
  }
  const std::uint32_t number = keys_.add(key_);
  if (number == levels_.size()) levels_.push_back(find());
  return levels_[number];
}

std::string_view level_cache::level_of_object(const cut_text& cut, const fragment_table& pieces,
                                              const cut_line& line) {
  const std::span<const fragment_number> path = cut.path_of(line);
  const text_span* const values = cut.values.data() + line.first_value;
  bool has_message = false;
  key_.clear();
  for (std::size_t i = 0; i < path.size(); ++i) {
    const piece& p = pieces[path[i]];
    if (!p.in_object) continue;
    has_message |= p.role == level_role::message;
    if (p.role == level_role::none && !p.has_level_container) continue;
    put_varint(key_, path[i]);
    if (p.role == level_role::key) put_text(key_, cut.view(values[i]));
  }
  const std::string_view by_keys =
      remembered([&] { return level_without_messages(cut, pieces, line); });
  if (!by_keys.empty()) return by_keys;
  if (pieces[path.front()].object_begin != 0) return rules_.level(cut.view(line.text));
  if (!has_message) return {};
  for (std::size_t i = 0; i < path.size(); ++i) {
    if (pieces[path[i]].role != level_role::message) continue;
    put_varint(key_, pieces_max + path[i]);
    put_text(key_, cut.view(values[i]));
  }
  return remembered([&] { return rules_.level(cut.view(line.text)); });
}

// Returns the level of the line's JSON object alone, with its message fields emptied.
std::string_view level_cache::level_without_messages(const cut_text& cut,
                                                     const fragment_table& pieces,
                                                     const cut_line& line) {
  const text_span* value = cut.values.data() + line.first_value;
  emptied_.clear();
  for (const fragment_number number : cut.path_of(line)) {
    const piece& p = pieces[number];
    if (p.object_begin != fragment_key::nowhere) {
      emptied_ = p.literal.substr(p.object_begin);
    } else {
      emptied_ += p.literal;
    }
    if (!p.has_value) break;
    if (p.role != level_role::message || p.kind != value_kind::quoted) emptied_ += cut.view(*value);
    ++value;
  }
  return rules_.level_of_keys(emptied_);
}

}  // namespace oklog::columns
