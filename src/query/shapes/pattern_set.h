// The patterns that a condition on pattern_field names: ids with commas between them. Immutable and
// thread-safe.
#pragma once

#include <set>
#include <string_view>

#include "oklog/base/result.h"
#include "oklog/query/shape.h"
#include "query/shapes/old_ids.h"

namespace oklog {

inline constexpr std::size_t pattern_ids_max = 256;
// Put before a shape of old_shape_rules, to tell it from the line's present one.
inline constexpr std::string_view old_shape_mark = "\t";

class pattern_set {
 public:
  // Error: invalid.
  static result<pattern_set> parse(std::string_view ids);

  // Whether it is one of the shapes, or a member of one of the families.
  bool has(std::string_view shape) const;
  bool has_old_ids() const { return !old_ids_.empty(); }

 private:
  std::set<pattern_id> shapes_;
  family_set families_;
  std::set<old_pattern_id> old_ids_;
  std::set<std::uint32_t> old_words_;  // of those
};

}  // namespace oklog
