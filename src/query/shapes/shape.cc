#include "oklog/query/shape.h"

#include <algorithm>

#include "oklog/base/hash.h"
#include "oklog/base/text.h"
#include "oklog/query/fields.h"
#include "query/shapes/shape_bytes.h"

namespace oklog {
namespace {

constexpr std::size_t pattern_hash_digits = 16;

void put_masked(std::string& out, std::string_view shape, std::string_view word) {
  const auto begin = static_cast<std::size_t>(word.data() - shape.data());
  out.assign(shape.substr(0, begin));
  out.append(variable_mark).append(shape.substr(begin + word.size()));
}

bool has_wide_text(std::string_view shape) {
  return std::ranges::any_of(shape, [](char c) { return shape_kind(c) == shape_byte::wide; });
}

template <class Wanted>
std::vector<pattern_id> families_where(std::string_view shape, const Wanted& wanted) {
  const std::vector<std::string_view> words = words_of_shape(shape);
  const auto is_fixed = [](std::string_view word) { return word != variable_mark; };
  auto fixed = std::ranges::count_if(words, is_fixed);
  if (fixed < 2 && has_wide_text(shape)) ++fixed;
  std::vector<pattern_id> families;
  std::string masked;
  for (std::uint32_t i = 0; i < words.size(); ++i) {
    if (!wanted(i + 1) || fixed == (is_fixed(words[i]) ? 1 : 0)) continue;
    put_masked(masked, shape, words[i]);
    families.push_back({xxh3_64(masked), i + 1});
  }
  return families;
}

struct family_member {
  pattern_id family;
  std::size_t shape;
  friend auto operator<=>(const family_member&, const family_member&) = default;
};

// The members of each family that has enough of them, the largest family first.
std::vector<std::span<const family_member>> large_families(std::span<const family_member> sorted) {
  std::vector<std::span<const family_member>> large;
  while (!sorted.empty()) {
    const auto end = std::ranges::find_if(
        sorted, [&](const family_member& m) { return m.family != sorted.front().family; });
    const auto size = static_cast<std::size_t>(end - sorted.begin());
    if (size >= merged_shapes_min) large.push_back(sorted.first(size));
    sorted = sorted.subspan(size);
  }
  std::ranges::stable_sort(large, [](const auto& a, const auto& b) { return a.size() > b.size(); });
  return large;
}

}  // namespace

std::string shape_of(std::string_view line) {
  thread_local field_reader reader;
  return std::string(reader.shape(line).text);
}

pattern_id id_of_shape(std::string_view shape) {
  return {xxh3_64(shape), 0};
}

std::string format(const pattern_id& id) {
  std::string text = to_hex(hash128{id.hash, 0}).substr(0, pattern_hash_digits);
  if (id.word > 0) text.append("-").append(std::to_string(id.word));
  return text;
}

std::optional<pattern_id> parse_pattern_id(std::string_view text) {
  const bool family = text.find('-') != text.npos;
  const std::string_view digits = take_until(text, '-');
  const auto hash = parse_number<std::uint64_t>(digits, 16);
  if (!hash || digits.size() != pattern_hash_digits) return std::nullopt;
  if (!family) return pattern_id{*hash, 0};
  const auto word = parse_number<std::uint32_t>(text);
  if (!word || *word == 0 || *word > shape_bytes_max) return std::nullopt;
  return pattern_id{*hash, *word};
}

std::vector<std::string_view> words_of_shape(std::string_view shape) {
  std::vector<std::string_view> words;
  words.reserve(shape.size() / 4);
  std::size_t at = 0;
  while (at < shape.size()) {
    const std::size_t begin = at;
    while (at < shape.size() && in_word(shape[at]) && shape[at] != ':') ++at;
    if (at > begin) {
      words.push_back(shape.substr(begin, at - begin));
    } else {
      at += separator_size(shape.substr(at));
    }
  }
  return words;
}

std::vector<pattern_id> families_of(std::string_view shape) {
  return families_where(shape, [](std::uint32_t) { return true; });
}

std::vector<pattern_id> families_at(std::string_view shape, std::span<const std::uint32_t> words) {
  return families_where(
      shape, [words](std::uint32_t word) { return std::ranges::binary_search(words, word); });
}

std::string family_text(std::string_view shape, std::uint32_t word) {
  std::string masked;
  put_masked(masked, shape, words_of_shape(shape).at(word - 1));
  return masked;
}

std::vector<shape_family> merge_shapes(std::span<const std::string_view> shapes) {
  std::vector<family_member> all;
  for (std::size_t i = 0; i < shapes.size(); ++i) {
    for (const pattern_id& family : families_of(shapes[i])) all.push_back({family, i});
  }
  std::sort(all.begin(), all.end());
  std::vector<shape_family> merged;
  std::vector<bool> taken(shapes.size());
  for (const std::span<const family_member> members : large_families(all)) {
    shape_family family{members.front().family, {}, {}};
    for (const family_member& m : members) {
      if (!taken[m.shape]) family.members.push_back(m.shape);
    }
    if (family.members.size() < merged_shapes_min) continue;
    for (const std::size_t shape : family.members) taken[shape] = true;
    family.text = family_text(shapes[family.members.front()], family.id.word);
    merged.push_back(std::move(family));
  }
  return merged;
}

}  // namespace oklog
