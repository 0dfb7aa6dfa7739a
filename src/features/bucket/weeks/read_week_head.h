// Fetches the head of a week, and checks it. Loop thread only.
#pragma once

#include "features/bucket/search/fetcher.h"
#include "features/bucket/stored_object.h"
#include "features/bucket/weeks/week_head.h"

namespace oklog::bucket {

// Errors: those of the fetcher and of parse_week_head().
env::awaitable<result<week_head>> read_week_head(env::environment env, fetcher& from,
                                                 stored_week week);

}  // namespace oklog::bucket
