#include "store/scan/pattern_cache.h"

#include <algorithm>

#include "oklog/base/text.h"
#include "oklog/query/line_templates.h"
#include "store/scan/columns/template_groups.h"

namespace oklog {
namespace {

// Returns true if every line in the group of `line` has the pattern and level `shape`.
bool stands_for_group(std::string_view line, const masked_line& shape) {
  // An ID that begins with a letter can be a part of an exception's name, which is not masked.
  const auto has = [line](std::string_view part) { return line.find(part) != line.npos; };
  if (has("Error") || has(".error") || has("xception")) return false;
  return std::ranges::none_of(shape.text, is_digit) && !may_differ_in_group(line, shape);
}

}  // namespace

std::vector<std::uint32_t> pattern_cache::numbers_of(const batch& records) {
  line_templates templates;
  std::vector<std::optional<std::uint32_t>> of_group;  // Empty if the group's lines may differ.
  std::vector<std::uint32_t> numbers;
  for (const auto& [line, group] : templates.group(records)) {
    const bool is_known = group < of_group.size() && of_group[group];
    const std::uint32_t number =
        numbers.emplace_back(is_known ? *of_group[group] : shape_afresh(line));
    if (group != of_group.size()) continue;
    of_group.push_back(stands_for_group(line, shape_of(number)) ? std::optional(number)
                                                                : std::nullopt);
  }
  return numbers;
}

std::uint32_t pattern_cache::shape_afresh(std::string_view line) {
  const masked_line shape = reader_.shape(line);
  // Lines with the same pattern can have different levels, so the key includes the level.
  return shapes_.add(std::string(shape.text) + static_cast<char>(shape.level));
}

masked_line pattern_cache::shape_of(std::uint32_t number) const {
  const std::string_view key = shapes_[number];
  return {key.substr(0, key.size() - 1), static_cast<line_level>(key.back())};
}

std::vector<masked_line> pattern_cache::shapes() const {
  std::vector<masked_line> all(shapes_.size());
  for (std::uint32_t i = 0; i < all.size(); ++i) all[i] = shape_of(i);
  return all;
}

}  // namespace oklog
