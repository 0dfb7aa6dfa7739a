// Decides a regular expression on the templates of a columnar block, without rebuilding its lines.
#pragma once

#include <span>

#include "oklog/columns/reader.h"
#include "oklog/query/regex_automaton.h"
#include "store/scan/columns/line_verdicts.h"

namespace oklog {

// Sets the verdict of each line, which is `unknown` if RE2 must decide it. Returns the number of
// automaton steps, which is limited by the block's size. Fails on read errors. REQUIRES: `out` has
// one element for each line.
result<std::size_t> decide_on_templates(columns::reader& block, const regex_automaton& automaton,
                                        std::span<line_verdict> out);

}  // namespace oklog
