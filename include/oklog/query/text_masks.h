// Removes what must not be stored: masks secrets and card numbers, and strips colour codes.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/record/text_filter.h"

namespace oklog {

struct text_rules {
  // RE2 patterns. A match is replaced by "***", or fewer stars if it was shorter. If the pattern
  // has groups, only those are replaced. `^` and `$` match at the ends of lines. JSON stays
  // valid.
  std::vector<std::string> masks;
  bool strip_color = false;  // and all other terminal escape sequences
};

// Null if there are no rules. Error: invalid, with the pattern and what is wrong with it.
result<std::shared_ptr<const text_filter>> make_text_filter(const text_rules& rules);

}  // namespace oklog
