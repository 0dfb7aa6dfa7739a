// Evaluates search words and regular expressions on a columnar block. The verdicts for each one are
// stored in the file's cache, so later queries for it need not open the block.
#pragma once

#include <vector>

#include "oklog/query/matcher.h"
#include "oklog/query/word_formula.h"
#include "store/scan/columns/columnar_block.h"
#include "store/scan/columns/line_verdicts.h"

namespace oklog {

// Returns true if searching the block's columns is likely to be faster than searching its text.
bool prefers_column_words(const block_ref& ref, const matcher& match, bool with_regexes);

// Determines whether it pays to evaluate regular expressions on the templates.
struct regex_demand {
  std::size_t lines = 0;          // At most this many lines need them, so 0 switches them off.
  bool rebuilds_matches = false;  // The query needs the text of the matching lines anyway.
};

struct word_verdicts {
  std::vector<line_verdict> verdicts;
  bool used_regex = false;  // A regular expression was evaluated on the templates.
};

// Returns each line's verdict, which is `unknown` if it needs the text. Fails on read errors.
result<word_verdicts> judge_words(columnar_block& block, const word_formula& formula,
                                  regex_demand demand);

}  // namespace oklog
