// Tests the conditions of many queries against one batch. Each label is looked up once per stream,
// each line is parsed at most once, and each condition tests a distinct value at most once.
//
// This step only excludes records, so each query must still search the rest. It does no I/O.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "oklog/query/query.h"
#include "oklog/record/batch.h"
#include "oklog/record/erased_records.h"

namespace oklog {

// The records that may match or cannot be evaluated, in order. If unset, any record may match.
using batch_candidates = std::optional<std::vector<text_hit>>;

// Returns false if the batch definitely lacks the strings that a text search needs.
using text_screen = std::function<bool(const needed&)>;

// Returns the candidates for each clause. Each list of candidates is much smaller than the batch.
std::vector<batch_candidates> sift_batch(std::span<const where_clause* const> clauses,
                                         const batch& records, const text_screen& may_have);

// Calls `take` for each match, with the label set that made it match. Returns false if records were
// skipped because their labels are unknown. `erased` is null or lists the current erasures. It is
// passed separately because `query::erased` becomes outdated during a live stream.
bool for_matches(const query& q, const erased_ptr& erased, const batch& records,
                 const batch_candidates& among, const std::function<void(record_view)>& take);

}  // namespace oklog
