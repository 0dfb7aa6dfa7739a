// Determines which values affect the patterns of the lines that share a form. If in doubt, it
// includes a value. This code must stay consistent with query/patterns/line_masker.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "oklog/columns/column.h"
#include "oklog/columns/line_forms.h"
#include "oklog/query/shape.h"

namespace oklog {

struct shaping_value {
  // A requirement on the value. If it is not met, other values may also affect the pattern.
  enum class demand : std::uint8_t { nothing, not_empty, letters, path };

  std::uint32_t column = 0;
  bool decides = false;
  std::optional<shaped_part> part = {};  // If set, only the value's pattern matters.
  demand must_be = demand::nothing;
  bool in_prose = false;  // If true, all values that satisfy is_masked_word() are equivalent.

  bool allows(std::string_view value) const;
};

// Returns true if the value, together with the word that contains it, is certain to be masked.
bool is_masked_word(std::string_view value);

struct pattern_plan {
  std::vector<shaping_value> values;  // These are all of the form's values, in line order.
  bool needs_text = false;            // If true, no value has `decides` set.
};

// REQUIRES: the block was written with the current field rules.
pattern_plan plan_shapes(std::span<const columns::form_fragment> form,
                         std::span<const columns::column_info> all);

}  // namespace oklog
