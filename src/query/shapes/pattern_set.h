// The patterns that a condition on pattern_field names: ids with commas between them. Immutable and
// thread-safe.
#pragma once

#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/query/shape.h"

namespace oklog {

inline constexpr std::size_t pattern_ids_max = 256;

class pattern_set {
 public:
  // Error: invalid.
  static result<pattern_set> parse(std::string_view ids);

  // Whether it is one of the shapes, or a member of one of the families.
  bool has(std::string_view shape) const;

 private:
  std::vector<pattern_id> ids_;       // sorted
  std::vector<std::uint32_t> words_;  // that vary in the families; sorted, each once
};

}  // namespace oklog
