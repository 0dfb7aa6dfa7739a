// Supports queries to a node that parses lines with different rules (rule K32). That node could
// omit lines that match locally, so the local node sends it a broader query and filters the result.
#pragma once

#include "oklog/query/query.h"

namespace oklog {

// Returns true if the field may hold a name that rules before `inferred_service_rules` ignore.
bool may_be_inferred_service(const field_name& name);
// Returns true if the query's matches may differ between versions of `field_rules`.
bool depends_on_reading(const query& q);
// Returns the oldest version of `field_rules` that gives the query its current matches.
std::uint32_t oldest_rules_for(const query& q);
// Returns true if the node that sent the summary `said` may find different matches than this node.
bool reads_differently(const answer_summary& said, const query& q);
// Returns a query that finds at least the matches of `q` under any version of the parsing rules. It
// keeps the words that all matches contain, so that a search for an ID does not fetch every line.
result<query> for_any_reading(const query& q);

}  // namespace oklog
