// Holds the patterns that may be new, so that a search of earlier lines can skip most lines. A line
// is relevant only if it has one of these patterns, or a pattern that could be in the same family.
// Immutable and thread-safe.
#pragma once

#include <string>
#include <unordered_map>
#include <vector>

#include "oklog/query/shape_table.h"

namespace oklog {

// With more patterns than this, too few lines could be skipped for the filtering to be worthwhile.
inline constexpr std::size_t sought_shapes_max = 256;
inline constexpr std::size_t known_ids_max = 4096;

// A set of lower-case words, of which a line must contain at least one.
using word_choice = std::vector<std::string>;

class sought_shapes {
 public:
  // `texts` are either all patterns or all parts of entries (reading/split_entry.h).
  // `known` lists the patterns that have already been found and are no longer needed.
  sought_shapes(std::vector<std::string> texts, std::vector<pattern_id> known);

  const std::vector<std::string>& texts() const { return texts_; }
  const std::vector<pattern_id>& known() const { return known_; }

  // Returns true if the lines in this row may be relevant to one of the sought patterns.
  bool concerns(const pattern_count_row& row) const;
  // Returns, for each pattern, the sets of words of which a relevant line has at least one each.
  // The result is empty if some pattern has too few words for block filters to use.
  const std::vector<std::vector<word_choice>>& words() const { return words_; }

 private:
  std::vector<std::string> texts_;
  std::vector<pattern_id> known_;                                                         // sorted
  std::unordered_map<pattern_id, std::vector<std::size_t>, pattern_id_hash> by_outline_;  // texts
  std::vector<std::vector<word_choice>> words_;
};

}  // namespace oklog
