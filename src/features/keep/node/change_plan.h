// What a change of a topic's rule would do, and whether it is allowed. Pure.
#pragma once

#include <optional>

#include "features/keep/node/cluster_keeping.h"

namespace oklog::node {

// Everything but the objections (topic_needs.h). `written`: the rules before the change. The stores
// were asked about this change.
api::keep_plan plan_change(const api::keep_change& change, const keep_rules::by_topic& written,
                           const cluster_keeping& stores);

}  // namespace oklog::node
