// Reads the footer of one object.
#pragma once

#include "features/bucket/search/fetcher.h"
#include "features/bucket/stored_object.h"
#include "oklog/store/compact.h"

namespace oklog::bucket {

// The object as a manifest would describe it, from the bucket itself and never from a cache (B3).
// `bytes`: its size, as far as is known. Errors: those of the client; corruption, if it has no
// valid footer, or one that does not belong to its name.
env::awaitable<result<stored_object>> read_footer(env::environment env, client& from, ulid cluster,
                                                  object_name name, std::uint64_t bytes);

// The object as a segment, of which only the footer with its tables of streams and shapes can be
// read. What the cache has is forgotten if it is no valid footer. `tables` may be null. Errors: the
// same; the fetcher's.
env::awaitable<result<segment_ptr>> open_object(env::environment env, fetcher& from,
                                                stored_object object,
                                                std::shared_ptr<index_cache> tables = nullptr);

}  // namespace oklog::bucket
