// The shapes that may be new, as a hint for the search in earlier lines: of interest are only lines
// with one of these shapes, or with one that differs from it in one word. Immutable and
// thread-safe.
#pragma once

#include <string>
#include <unordered_set>
#include <vector>

#include "oklog/query/shape_table.h"

namespace oklog {

// With more shapes a hint would exclude too little to pay.
inline constexpr std::size_t sought_shapes_max = 256;
inline constexpr std::size_t known_ids_max = 4096;

class sought_shapes {
 public:
  // `known`: shapes that were found already, and are of no further interest.
  sought_shapes(std::vector<std::string> texts, std::vector<pattern_id> known);

  const std::vector<std::string>& texts() const { return texts_; }
  const std::vector<pattern_id>& known() const { return known_; }

  // Whether lines of this row may be of interest.
  bool concerns(const shape_row& row) const;
  // For each shape, at least two words in lower case, of which a line of interest has all but one.
  // Empty if some shape has too few words that filters can look for.
  const std::vector<std::vector<std::string>>& words() const { return words_; }

 private:
  bool may_be_in_family(std::string_view family) const;

  std::vector<std::string> texts_;
  std::vector<pattern_id> known_;                           // sorted
  std::unordered_set<pattern_id, pattern_id_hash> sought_;  // the shapes and their families
  std::vector<std::vector<std::string>> words_;
};

}  // namespace oklog
