// A line's unmerged pattern ("shape") consists of its message, its error and its level, with `<*>`
// for the variable parts (docs/dev/format.md, "Shapes"). It depends only on that line, so all
// nodes agree on it. Control characters separate its parts, so use shown_shape() for display.
//
// Unmerged patterns that differ only in a few words, such as user names, form a "family". Users see
// both families and unmerged patterns simply as patterns.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "oklog/query/level.h"

namespace oklog {

// The version of the pattern rules. Increase this number whenever a line's pattern may change.
inline constexpr std::uint32_t shape_rules = 2;
// IDs from this older version still exist in links, saved queries and the state of alerts.
inline constexpr std::uint32_t old_shape_rules = 1;
inline constexpr std::size_t shape_bytes_max = 800;
inline constexpr std::size_t merged_shapes_min = 20;
inline constexpr std::string_view variable_mark = "<*>";

// Thread-safe. For many lines, field_reader::shape() is faster.
std::string shape_of(std::string_view line);
// Formats a pattern without its level, putting `between` before the error and its root cause.
std::string shown_shape(std::string_view shape, std::string_view between = " ← ");
// Also adds a prefix such as "[error] ", unless the level is below warn or already in the text.
std::string shown_shape_with_level(std::string_view shape);

// The following functions are for code that has a line's field values but not its text.
// names_message() returns true if a string under this JSON key can be the line's message.
bool names_message(std::string_view key);
// Accepts "err", "exception.type", "errorMessage" and "stack_trace", but not "error_count".
bool names_failure(std::string_view name);
// A part is the message in a JSON member or quoted logfmt pair, or the path of a request.
enum class shaped_part : std::uint8_t { member, pair, path };
// Returns a key for one part of a line. Lines that differ only in this part get the same pattern if
// their keys are equal. Returns nullopt if that cannot be guaranteed. The result is valid until the
// thread's next call. REQUIRES: a path starts with "/".
std::optional<std::string_view> shape_of_part(shaped_part part, std::string_view written);

// One bit for each of the first 64 words of a pattern.
using word_bits = std::uint64_t;

struct pattern_id {
  std::uint64_t hash = 0;  // A hash of the pattern's text.
  word_bits varying = 0;   // The words that vary in a family. 0 if unmerged.
  bool is_family() const { return varying != 0; }
  friend auto operator<=>(const pattern_id&, const pattern_id&) = default;
};
struct pattern_id_hash {
  std::size_t operator()(const pattern_id& id) const { return id.hash + id.varying; }
};

pattern_id id_of_shape(std::string_view shape);
// Returns an ID such as "23fa9c01b22de7a41", or "23fa9c01b22de7a41-4-7" for a family. The first
// digit is `shape_rules`.
std::string format(const pattern_id& id);
std::optional<pattern_id> parse_pattern_id(std::string_view text);

// Returns the line's pattern under `old_shape_rules`. Thread-safe.
std::string old_shape_of(std::string_view line);
// Returns the pattern's own ID, followed by the IDs of its families.
std::vector<std::string> ids_of_old_shape(std::string_view old_shape);

class family_set {
 public:
  void add(const pattern_id& family);
  // Returns a family in the set that the pattern belongs to.
  std::optional<pattern_id> find(std::string_view shape) const;

 private:
  std::unordered_set<pattern_id, pattern_id_hash> ids_;
  std::set<word_bits> varying_;
};

struct merged_pattern {
  pattern_id id;
  std::string text;
  std::vector<std::size_t> members;  // Indexes into the input patterns, in ascending order.
};
enum class family_kinds : std::uint8_t { all, one_word, several_words };
// Finds the families that are each shown as one pattern. An unmerged pattern joins at most one
// family, and the input order does not affect the result. REQUIRES: the inputs are distinct.
std::vector<merged_pattern> merge_shapes(std::span<const std::string_view> shapes,
                                         family_kinds kinds = family_kinds::all);

}  // namespace oklog
