// The warnings of the day on which a shorter time waits before it deletes objects (rule B10). Pure.
#pragma once

#include <vector>

#include "features/bucket/manifests/expiry.h"
#include "oklog/api/status_api.h"

namespace oklog::node {

// One for each topic whose rule has changed, and one if -bucket.keep has; each says what stops it.
// `rules`: those in force on this store. `when`: the time at which `after` replaces `before`.
std::vector<api::notice> shorter_time_notices(const std::vector<bucket::object_ptr>& objects,
                                              const bucket::expiry& before,
                                              const bucket::expiry& after, wall_time when,
                                              const keep_rules& rules);

}  // namespace oklog::node
