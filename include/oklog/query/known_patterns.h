// Remembers the unmerged patterns seen so far, in order to decide whether another pattern is new.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "oklog/query/shape.h"

namespace oklog {

class known_patterns {
 public:
  // Adding the same pattern again has no effect.
  void add(std::string_view shape);
  // Adds a family, which is a group of similar patterns that have already been merged into one.
  void add_family(const pattern_id& family);
  // Runs any search for families that is still pending. In a large set of similar patterns, add()
  // only occasionally searches for families in which several words vary.
  void settle();

  // Returns a known family that the pattern belongs to, in which case the pattern is not new.
  std::optional<pattern_id> family_for(std::string_view shape);
  // Returns true if the pattern has been seen or belongs to a known family.
  bool covers(std::string_view shape);
  // Returns true if any member of the family with this ID and text has been seen.
  bool has_member(const pattern_id& family, std::string_view text) const;
  // Returns the number of unmerged patterns.
  std::size_t size() const { return shapes_; }

 private:
  // Tracks a set of patterns that differ only in their values.
  struct seen_values {
    std::vector<std::uint64_t> first;  // A hash of each value in the first pattern.
    word_bits varied = 0;
  };
  // The patterns that have the same pattern_tokens::outline().
  struct similar_patterns {
    std::vector<std::string> texts;
    std::size_t settled = 0;  // The size of `texts` at the last search for families.
  };

  void settle(similar_patterns& similar);

  // Counts the patterns seen for each ID, except for families with several varying words.
  std::unordered_map<pattern_id, std::size_t, pattern_id_hash> seen_;
  std::unordered_map<pattern_id, seen_values, pattern_id_hash> values_;
  std::unordered_map<pattern_id, similar_patterns, pattern_id_hash> similar_;
  family_set families_;
  std::size_t shapes_ = 0;
};

}  // namespace oklog
