#include "oklog/query/known_patterns.h"

#include <algorithm>

#include "oklog/base/hash.h"
#include "query/patterns/pattern_tokens.h"

namespace oklog {
namespace {

// Beyond this limit only hashes are kept, which cannot form families that vary in several words.
constexpr std::size_t known_texts_max = 20'000;
// A set of similar patterns is searched for families again after it grows by this fraction.
constexpr std::size_t unsettled_share = 8;

std::vector<std::uint64_t> hashes_of_shape_values(const pattern_tokens& words) {
  std::vector<std::uint64_t> hashes;
  for_each_word(words.values(), [&](std::size_t i) { hashes.push_back(xxh3_64(words[i])); });
  return hashes;
}

word_bits differing_words(const std::vector<std::uint64_t>& hashes, const pattern_tokens& words) {
  word_bits unlike = 0;
  auto hash = hashes.begin();
  for_each_word(words.values(), [&](std::size_t i) {
    if (xxh3_64(words[i]) != *hash++) unlike |= word_bit(i);
  });
  return unlike;
}

}  // namespace

void known_patterns::add(std::string_view shape) {
  if (!seen_.try_emplace(id_of_shape(shape), 1).second) return;
  const pattern_tokens words(shape);
  if (++shapes_ <= known_texts_max) similar_[words.outline()].texts.emplace_back(shape);
  for (const pattern_id& family : words.families_of_one_word()) {
    if (++seen_[family] == merged_shapes_min) families_.add(family);
  }
  if (words.values() == 0) return;
  seen_values& values = values_[words.family(words.values())];
  if (values.first.empty()) values.first = hashes_of_shape_values(words);
  values.varied |= differing_words(values.first, words);
}

void known_patterns::add_family(const pattern_id& family) {
  families_.add(family);
}

void known_patterns::settle() {
  for (auto& [outline, similar] : similar_) settle(similar);
}

void known_patterns::settle(similar_patterns& similar) {
  if (similar.texts.size() < merged_shapes_min || similar.texts.size() == similar.settled) return;
  similar.settled = similar.texts.size();
  const std::vector<std::string_view> texts(similar.texts.begin(), similar.texts.end());
  for (const merged_pattern& family : merge_shapes(texts, family_kinds::several_words)) {
    families_.add(family.id);
  }
}

std::optional<pattern_id> known_patterns::family_for(std::string_view shape) {
  const pattern_tokens words(shape);
  if (const auto at = values_.find(words.family(words.values())); at != values_.end()) {
    const auto& [first, varied] = at->second;
    if (varied != 0 && (differing_words(first, words) & ~varied) == 0) return words.family(varied);
  }
  if (const auto at = similar_.find(words.outline()); at != similar_.end()) {
    similar_patterns& similar = at->second;
    if (similar.texts.size() > similar.settled + similar.settled / unsettled_share) settle(similar);
  }
  return families_.find(shape);
}

bool known_patterns::covers(std::string_view shape) {
  return seen_.contains(id_of_shape(shape)) || family_for(shape).has_value();
}

bool known_patterns::has_member(const pattern_id& family, std::string_view text) const {
  if (std::has_single_bit(family.varying)) return seen_.contains(family);
  const auto at = similar_.find(pattern_tokens(text).outline());
  if (at == similar_.end()) return false;
  family_set one;
  one.add(family);
  return std::ranges::any_of(at->second.texts,
                             [&](const std::string& shape) { return one.find(shape).has_value(); });
}

}  // namespace oklog
