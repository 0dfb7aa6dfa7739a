// Judges the lines of a columnar block by their words. Where a word stands is kept in the file's
// cache, so that further questions with it do not open the block.
#pragma once

#include <vector>

#include "oklog/query/matcher.h"
#include "oklog/query/word_formula.h"
#include "store/scan/columns/columnar_block.h"
#include "store/scan/columns/line_verdicts.h"

namespace oklog {

// Whether the columns of this block are likely to be searched faster than its text.
bool prefers_column_words(const block_ref& ref, const matcher& match);

// A verdict for each line; unknown where only its text can tell. Errors are those of the block.
result<std::vector<line_verdict>> judge_words(columnar_block& block, const word_formula& formula);

}  // namespace oklog
