// The shapes that may be new, as a hint for the search in earlier lines: of interest are only lines
// with one of these shapes, or with one that could be in a family with it. Immutable and
// thread-safe.
#pragma once

#include <string>
#include <unordered_map>
#include <vector>

#include "oklog/query/shape_table.h"

namespace oklog {

// With more shapes a hint would exclude too little to pay.
inline constexpr std::size_t sought_shapes_max = 256;
inline constexpr std::size_t known_ids_max = 4096;

// Words in lower case, of which a line has at least one.
using word_choice = std::vector<std::string>;

class sought_shapes {
 public:
  // `known`: shapes that were found already, and are of no further interest.
  sought_shapes(std::vector<std::string> texts, std::vector<pattern_id> known);

  const std::vector<std::string>& texts() const { return texts_; }
  const std::vector<pattern_id>& known() const { return known_; }

  // Whether lines of this row may be of interest.
  bool concerns(const shape_row& row) const;
  // For each shape, the choices that a line of interest meets.
  // Empty if some shape has too few words that filters can look for.
  const std::vector<std::vector<word_choice>>& words() const { return words_; }

 private:
  std::vector<std::string> texts_;
  std::vector<pattern_id> known_;                                                         // sorted
  std::unordered_map<pattern_id, std::vector<std::size_t>, pattern_id_hash> by_outline_;  // texts
  std::vector<std::vector<word_choice>> words_;
};

}  // namespace oklog
