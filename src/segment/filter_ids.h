// Defines how a filter represents the IDs in a columnar block, and how a search must look them up
// (docs/dev/format.md, "Ids in filters"). This is part of the file format and cannot change.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/segment/filter.h"

namespace oklog {

// This marker replaces each ID in the text before n-grams are extracted.
inline constexpr std::string_view id_mark = "\x01\x01\x01\x01";

// Returns the hashes that an ID sets in a filter. A filter of 2^k bits uses the low k bits of each.
std::array<std::uint64_t, 8> id_hashes(std::string_view id);

struct marked_text {
  std::string text;
  std::vector<std::string_view> ids;  // The replaced IDs, as views into the original text.
  id_shapes shapes;
};
// Replaces each ID with `id_mark`, unless a letter, digit or dash is adjacent to the ID.
void mark_ids(std::string_view text, std::span<const columns::text_span> ids, marked_text& out);

// Describes a word of the search text that may be an ID or part of an ID.
struct possible_id {
  std::string_view word;
  std::string_view before;  // The text between the previous possible ID and this word.
  std::string_view after;   // The text between this word and the next possible ID.
  bool open = false;        // True at either end of the search text, where the ID may be longer.

  bool is_whole() const;
  bool may_be_part_of(const id_shapes& shapes) const;
};
// If `has_whole_ids` is true, the piece is known not to begin or end inside an ID.
// REQUIRES: `piece` has been case-folded with fold_ascii().
std::vector<possible_id> possible_ids(std::string_view piece, bool has_whole_ids = false);

}  // namespace oklog
