// Asking a node that reads lines by other rules (rule K32). It would leave out lines that match
// here, so it gets a wider question, and the node that asks filters its answer.
#pragma once

#include "oklog/query/query.h"

namespace oklog {

// Whether the matches may differ between versions of field_rules.
bool depends_on_reading(const query& q);
// Whether the node that began its answer with `said` may find other matches than this one.
bool reads_differently(const answer_summary& said, const query& q);
// A question for which every version gives at least the matches of `q`. It keeps the words that
// those must contain, so that a search for one id does not fetch every line.
result<query> for_any_reading(const query& q);

}  // namespace oklog
