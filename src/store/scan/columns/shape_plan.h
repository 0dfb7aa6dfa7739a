// Which values decide the shapes of the lines of one form. It errs on the side of too many, and
// must follow query/shapes/line_shaper.cc.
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
  // What it must be, or else other values may decide too.
  enum class demand : std::uint8_t { nothing, not_empty, letters, path };

  std::uint32_t column = 0;
  bool decides = false;
  std::optional<shaped_part> part = {};  // if set, only its shape counts
  demand must_be = demand::nothing;
  bool in_prose = false;  // then all values that are is_masked_word() have one effect

  bool allows(std::string_view value) const;
};

// Whether it is certain to be masked, with the word in which it stands.
bool is_masked_word(std::string_view value);

struct shape_plan {
  std::vector<shaping_value> values;  // all, in the order of the line
  bool needs_text = false;            // then none decides
};

// REQUIRES: the block's fields were read by our rules.
shape_plan plan_shapes(std::span<const columns::form_piece> form,
                       std::span<const columns::column_info> all);

}  // namespace oklog
