// The set of patterns in a condition on `pattern_field`, written as comma-separated IDs. Immutable
// and thread-safe.
#pragma once

#include <set>
#include <string_view>

#include "oklog/base/result.h"
#include "oklog/query/shape.h"
#include "query/patterns/old_ids.h"

namespace oklog {

inline constexpr std::size_t pattern_ids_max = 256;
// This prefix marks a value of `pattern_field` as the line's pattern under `old_shape_rules`.
inline constexpr std::string_view old_shape_mark = "\t";

class pattern_set {
 public:
  // Fails with `invalid` if an ID is malformed or there are too many.
  static result<pattern_set> parse(std::string_view ids);

  // Returns true if the pattern is in the set or belongs to a family in the set.
  bool has(std::string_view shape) const;
  bool has_old_ids() const { return !old_ids_.empty(); }

 private:
  std::set<pattern_id> shapes_;
  family_set families_;
  std::set<old_pattern_id> old_ids_;
  std::set<std::uint32_t> old_words_;  // The word numbers in `old_ids_`.
};

}  // namespace oklog
