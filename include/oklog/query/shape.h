// The shape of a line: its message, with `<*>` in place of the parts that vary (docs/format.md,
// "Shapes"). It depends on that line alone, so all nodes agree on it.
//
// Shapes that differ in one word form a family. A pattern is one shape, or a family with at least
// merged_shapes_min members.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace oklog {

// The version of the rules. Raise it whenever a line may get another shape than before.
inline constexpr std::uint32_t shape_rules = 2;
inline constexpr std::size_t shape_bytes_max = 400;
inline constexpr std::size_t merged_shapes_min = 20;
inline constexpr std::string_view variable_mark = "<*>";

// Thread-safe. field_reader::shape() is faster for many lines.
std::string shape_of(std::string_view line);

struct pattern_id {
  std::uint64_t hash = 0;  // of the pattern's text
  std::uint32_t word = 0;  // the word that varies in a family, counted from 1; 0 for one shape
  friend auto operator<=>(const pattern_id&, const pattern_id&) = default;
};
struct pattern_id_hash {
  std::size_t operator()(const pattern_id& id) const { return id.hash + id.word; }
};

pattern_id id_of_shape(std::string_view shape);
// "3fa9c01b22de7a41", or for a family "3fa9c01b22de7a41-4".
std::string format(const pattern_id& id);
std::optional<pattern_id> parse_pattern_id(std::string_view text);

// Views into the shape. Each variable_mark counts as a word.
std::vector<std::string_view> words_of_shape(std::string_view shape);
// One for each word. A word that is the shape's only fixed text cannot vary, and has none.
std::vector<pattern_id> families_of(std::string_view shape);
// Only those in which one of these words varies. REQUIRES: they are sorted.
std::vector<pattern_id> families_at(std::string_view shape, std::span<const std::uint32_t> words);
// The shape with variable_mark in place of that word. REQUIRES: the shape has such a word.
std::string family_text(std::string_view shape, std::uint32_t word);

struct shape_family {
  pattern_id id;
  std::string text;
  std::vector<std::size_t> members;  // indexes into the shapes, ascending
};
// The families that are large enough to be shown as one pattern. A shape that fits several joins
// the largest. The result does not depend on the order of the shapes. REQUIRES: they are distinct.
std::vector<shape_family> merge_shapes(std::span<const std::string_view> shapes);

}  // namespace oklog
