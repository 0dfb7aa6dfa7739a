// Writes and reads coverage gaps as two JSON lists in the same order: the sentences under a key
// such as "missing", and the other fields under "missing_details".
#pragma once

#include "oklog/base/json.h"
#include "oklog/query/coverage_gap.h"

namespace oklog {

// If `only_kinds` is true, each gap's node and time range are omitted to save space.
void write_gaps(ordered_json& to, const std::string& key, const coverage_gaps& gaps,
                bool only_kinds = false);

// Returns false unless `key` is a list of strings. It also accepts the JSON of older nodes.
bool read_gaps(const json& from, const std::string& key, coverage_gaps& to);

// Returns `other` for a number that only a newer version knows.
gap_kind gap_kind_numbered(std::uint64_t number);

}  // namespace oklog
