// Tests the conditions of many queries against one batch. A label is looked up once for each
// stream, a line is parsed at most once, and a condition sees each different value at most once.
//
// That only rules records out; each query then finds its matches among the rest. Pure.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "oklog/query/query.h"
#include "oklog/record/batch.h"
#include "oklog/record/erased_records.h"

namespace oklog {

// The records that may be wanted, or cannot be judged, ascending. Nothing: any of them.
using batch_candidates = std::optional<std::vector<text_hit>>;

// False if the batch certainly lacks what a text needs.
using text_screen = std::function<bool(const needed&)>;

// One result for each clause. A list never takes more than a small share of the batch's memory.
std::vector<batch_candidates> sift_batch(std::span<const where_clause* const> clauses,
                                         const batch& records, const text_screen& may_have);

// Calls `take` for each match, with the set of labels that made it match. Returns false if some
// records were skipped because their labels are unknown. A stream outlives query::erased, so
// `erased` is the current list; it may be null.
bool for_matches(const query& q, const erased_ptr& erased, const batch& records,
                 const batch_candidates& among, const std::function<void(record_view)>& take);

}  // namespace oklog
