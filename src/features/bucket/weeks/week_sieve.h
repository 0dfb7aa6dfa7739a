// Asks the filters of one week which blocks of its objects may match a query.
#pragma once

#include <map>

#include "features/bucket/search/fetcher.h"
#include "features/bucket/stored_object.h"
#include "oklog/query/query.h"
#include "oklog/segment/block_set.h"

namespace oklog::bucket {

struct sieved_object {
  // Of the file whose blocks are meant. With another one only `blocks.empty()` holds (rule B13).
  hash128 file_hash;
  block_set blocks;
};

// Whether a week's filters could exclude anything for that query.
bool weeks_can_help(const query& q);

// Objects that the result does not name are not in the week, and are searched by their own filters.
// So are all after an error: corruption, or one of the fetcher.
env::awaitable<result<std::map<object_name, sieved_object>>> sieve_week(env::environment env,
                                                                        fetcher& from,
                                                                        stored_week week,
                                                                        const query& q);

}  // namespace oklog::bucket
