// Reads the footer of one object, for those who must know what it holds (rule B3).
#pragma once

#include "oklog/bucket/client.h"
#include "oklog/bucket/stored_object.h"

namespace oklog::bucket {

// The object as a day list would describe it, from the bucket itself and never from a cache.
// `bytes`: its size, as far as is known. Errors: those of the client; corruption, if it has no
// valid footer, or one that does not belong to its name.
env::awaitable<result<stored_object>> read_footer(env::environment env, client& from, ulid cluster,
                                                  object_name name, std::uint64_t bytes);

}  // namespace oklog::bucket
