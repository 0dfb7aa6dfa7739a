// The answer of /store/patterns: one JSON object on one line (docs/protocol.md, "Patterns").
#pragma once

#include <optional>
#include <string>

#include "oklog/query/histogram.h"
#include "oklog/query/pattern_question.h"

namespace oklog {

class new_patterns;

struct pattern_report {
  pattern_order order = pattern_order::rare;
  std::size_t shown_max = patterns_shown_usually;
  const new_patterns* only_new = nullptr;   // null: all patterns are shown
  std::optional<bool> done = std::nullopt;  // whether this is the last of several answers
};

// REQUIRES: counts.shapes().
std::string to_json(const pattern_report& report, const time_histogram& counts, const coverage& c,
                    const query_stats& s);

}  // namespace oklog
