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

struct word_verdicts {
  std::vector<line_verdict> verdicts;
  bool used_regex = false;  // A regular expression was evaluated on the templates.
};

// Returns each line's verdict, which is `unknown` if it needs the text. Fails on read errors.
// Regular expressions are evaluated only if enough lines need them. `regex_lines` is an upper bound
// for that number, so 0 switches them off.
result<word_verdicts> judge_words(columnar_block& block, const word_formula& formula,
                                  std::size_t regex_lines);

}  // namespace oklog
