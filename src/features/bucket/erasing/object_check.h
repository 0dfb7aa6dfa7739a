// Finds out what erasures take from an object, by reading ranges of it. Errors: those of the
// fetcher; corruption. Loop thread only.
#pragma once

#include <vector>

#include "features/bucket/search/fetcher.h"
#include "features/bucket/stored_object.h"
#include "oklog/erasure/erasures_in_force.h"

namespace oklog::bucket {

// Reads only blocks among whose ids some are listed, up to the first such record.
env::awaitable<result<bool>> has_erased_records(env::environment env, fetcher& from,
                                                object_ptr object, erased_ptr listed);

// Rule E2: the records that the question matches, and that its list lacks. Reads the blocks that
// the filters do not rule out. REQUIRES: `e` has a question.
env::awaitable<result<std::vector<record_key>>> find_late_records(env::environment env,
                                                                  fetcher& from, object_ptr object,
                                                                  erasure_in_force e);

}  // namespace oklog::bucket
