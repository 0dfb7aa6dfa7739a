// Decides which of the levels in a line is the line's own (docs/dev/format.md, "Levels").
#pragma once

#include "oklog/query/field_texts.h"
#include "oklog/query/level.h"
#include "query/fields/field_line.h"

namespace oklog {

// Each thread needs its own finder.
class level_finder {
 public:
  line_level of(const field_line& line);

 private:
  field_line message_;  // The message of a JSON line, which may itself be JSON.
  field_texts texts_;
};

}  // namespace oklog
