// The proof of rule B9.
#pragma once

#include <vector>

#include "features/bucket/s3/client.h"
#include "features/bucket/stored_object.h"
#include "oklog/record/erased_records.h"
#include "oklog/store/compact.h"

namespace oklog::bucket {

// Whether these segments hold every record of the object, with its labels. Those of
// `listed` count as held (rule E8); it may be null. Reads the object about a
// megabyte at a time. Errors: those of the client; corruption and io, of either side.
env::awaitable<result<bool>> is_contained(env::environment env, client& from, stored_object object,
                                          std::vector<segment_ptr> segments,
                                          erased_ptr listed = nullptr);

}  // namespace oklog::bucket
