// Describes drop rules to users, such as in the notes on query results. This code does no I/O.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "features/drop/drop_rule.h"
#include "oklog/query/coverage_gap.h"

namespace oklog::drop {

// Returns a rate as -above accepts it, such as "5MB/s".
std::string exact_rate_text(std::uint64_t bytes);

// Formats the terms as flags for `oklog drop add`, such as "-topic web -keep 1%".
std::string flags_of(const terms& what);

// Returns the terms as shown for this query, or nullopt if they affect none of its topics. Topics
// that the client may not read are removed.
std::optional<terms> shown_to(const query& q, terms what);

// Returns a note for each rule that affects the query's time range and topics. Every note must
// begin with "the drop rule", because the manual tells programs to match that prefix.
coverage_gaps notes_for(const query& q, const rules& all);

}  // namespace oklog::drop
