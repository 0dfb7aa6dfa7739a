// Decides how to compensate for a node that has understood a request differently, because it runs
// another version (rule K32) or knows other erasures (rule E5). This code does no I/O.
#pragma once

#include <optional>
#include <string_view>

#include "oklog/api/part_api.h"

namespace oklog::api {

struct peer_compatibility {
  bool outdated = false;     // The node has ignored a part of the query, or uses other rules.
  bool must_filter = false;  // The node may send records that do not match.
  bool lacks_added = false;  // The node cannot separate added metadata from the original line.
  // If this is set, the response is useless, and this request must be sent instead.
  std::optional<part_ask> retry = {};
};

// `said` is the first frame of the response to `asked`. `knows_table` is true if the response has
// the table_header. `erased` is the coordinating node's own value for answer_summary::erased.
result<peer_compatibility> negotiate(const part_ask& asked, const answer_summary& said,
                                     bool knows_table, std::string_view erased);

}  // namespace oklog::api
