// Groups unmerged patterns into families (docs/dev/format.md, "Families").
#include <algorithm>
#include <functional>
#include <utility>

#include "oklog/query/shape.h"
#include "query/patterns/pattern_tokens.h"

namespace oklog {
namespace {

// A position becomes variable once it has this many distinct words. The first limit applies to
// values after `key=`, and the second to other words if several positions vary together.
constexpr std::size_t merged_values_min = 4;
constexpr std::size_t merged_names_min = 8;

using pattern_group = std::vector<std::size_t>;  // indexes, ascending

// Returns the groups of equal keys that have at least `size_min` members, sorted by key.
template <class Key>
std::vector<std::pair<Key, pattern_group>> shape_groups_of(
    std::vector<std::pair<Key, std::size_t>> keyed, std::size_t size_min) {
  std::sort(keyed.begin(), keyed.end());
  std::vector<std::pair<Key, pattern_group>> groups;
  pattern_group group;
  for (std::size_t i = 0; i < keyed.size(); ++i) {
    group.push_back(keyed[i].second);
    if (i + 1 < keyed.size() && keyed[i + 1].first == keyed[i].first) continue;
    if (group.size() >= size_min) groups.emplace_back(keyed[i].first, group);
    group.clear();
  }
  return groups;
}

class family_finder {
 public:
  explicit family_finder(std::span<const std::string_view> shapes)
      : shapes_(shapes.begin(), shapes.end()), taken_(shapes.size()) {}

  // Each of these steps considers only the patterns that are not yet in a family.
  void merge_several_words();
  void merge_values();
  void merge_one_word();
  std::vector<merged_pattern> finish() { return std::move(families_); }

 private:
  template <class KeyOf>
  auto split_by(const pattern_group& group, std::size_t size_min, const KeyOf& key_of) const {
    std::vector<std::pair<decltype(key_of(shapes_[0])), std::size_t>> keyed;
    keyed.reserve(group.size());
    for (const std::size_t i : group) keyed.emplace_back(key_of(shapes_[i]), i);
    return shape_groups_of(std::move(keyed), size_min);
  }
  pattern_group left() const;
  std::size_t different_words(const pattern_group& group, std::size_t place) const;
  void merge_or_split(const pattern_group& group, word_bits places);
  void take(const pattern_group& members, word_bits varying);

  std::vector<pattern_tokens> shapes_;
  std::vector<bool> taken_;
  std::vector<merged_pattern> families_;
};

pattern_group family_finder::left() const {
  pattern_group group;
  for (std::size_t i = 0; i < shapes_.size(); ++i) {
    if (!taken_[i]) group.push_back(i);
  }
  return group;
}

std::size_t family_finder::different_words(const pattern_group& group, std::size_t place) const {
  std::unordered_set<std::string_view> words;
  for (const std::size_t i : group) words.insert(shapes_[i][place]);
  return words.size();
}

void family_finder::take(const pattern_group& members, word_bits varying) {
  for (const std::size_t i : members) taken_[i] = true;
  const pattern_tokens& first = shapes_[members.front()];
  families_.push_back({first.family(varying), first.masked(varying), members});
}

void family_finder::merge_several_words() {
  const auto outline = [](const pattern_tokens& s) { return s.outline(); };
  for (const auto& [id, group] : split_by(left(), merged_shapes_min, outline)) {
    merge_or_split(group, id.varying);
  }
}

// The patterns differ only at the positions in `places`. Unless all those positions hold names, the
// group is split at the position with the fewest distinct words, which identifies the event.
void family_finder::merge_or_split(const pattern_group& group, word_bits places) {
  const word_bits values = shapes_[group.front()].values();
  word_bits varying = 0;
  std::pair<std::size_t, std::size_t> steadiest{SIZE_MAX, 0};  // Distinct words, and position.
  for_each_word(places, [&](std::size_t place) {
    const std::size_t words = different_words(group, place);
    if (words == 1) return;
    varying |= word_bit(place);
    const bool value = (values & word_bit(place)) != 0;
    if (value && words >= merged_values_min) return;
    steadiest = std::min(steadiest, {words, place});
  });
  const word_bits names = varying & ~values;
  if (names == 0 || std::has_single_bit(varying)) return;
  const auto fits = [&](std::size_t i) { return shapes_[i].may_vary_together(names); };
  const std::size_t needed = std::has_single_bit(names) ? merged_shapes_min : merged_names_min;
  if (steadiest.first >= needed && std::ranges::all_of(group, fits)) return take(group, varying);
  const auto word = [&](const pattern_tokens& s) { return s[steadiest.second]; };
  for (const auto& part : split_by(group, merged_shapes_min, word)) {
    merge_or_split(part.second, varying);
  }
}

void family_finder::merge_values() {
  const auto without_values = [](const pattern_tokens& s) { return s.family(s.values()); };
  for (const auto& alike : split_by(left(), merged_values_min, without_values)) {
    word_bits varying = 0;
    for_each_word(alike.first.varying, [&](std::size_t place) {
      if (different_words(alike.second, place) >= merged_values_min) varying |= word_bit(place);
    });
    const auto family = [varying](const pattern_tokens& s) { return s.family(varying); };
    for (const auto& part : split_by(alike.second, 2, family)) take(part.second, varying);
  }
}

// A pattern that fits several families joins the largest one.
void family_finder::merge_one_word() {
  std::vector<std::pair<pattern_id, std::size_t>> keyed;
  for (const std::size_t i : left()) {
    for (const pattern_id& id : shapes_[i].families_of_one_word()) keyed.emplace_back(id, i);
  }
  auto large = shape_groups_of(std::move(keyed), merged_shapes_min);
  std::ranges::stable_sort(large, std::greater(), [](const auto& f) { return f.second.size(); });
  for (auto& [id, members] : large) {
    std::erase_if(members, [this](std::size_t i) { return taken_[i]; });
    if (members.size() >= merged_shapes_min) take(members, id.varying);
  }
}

}  // namespace

void family_set::add(const pattern_id& family) {
  ids_.insert(family);
  varying_.insert(family.varying);
}

std::optional<pattern_id> family_set::find(std::string_view shape) const {
  if (ids_.empty()) return std::nullopt;
  const pattern_tokens words(shape);
  for (const word_bits varying : varying_) {
    if ((varying & ~(words.values() | words.names())) != 0) continue;
    if (const pattern_id id = words.family(varying); ids_.contains(id)) return id;
  }
  return std::nullopt;
}

std::vector<merged_pattern> merge_shapes(std::span<const std::string_view> shapes,
                                         family_kinds kinds) {
  family_finder finder(shapes);
  if (kinds != family_kinds::one_word) finder.merge_several_words();
  if (kinds == family_kinds::all) finder.merge_values();
  if (kinds != family_kinds::several_words) finder.merge_one_word();
  return finder.finish();
}

}  // namespace oklog
