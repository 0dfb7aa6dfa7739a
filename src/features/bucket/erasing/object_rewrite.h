// The first step of rule E15: uploads an object again without its listed records. Loop thread only.
#pragma once

#include <optional>
#include <string>

#include "features/bucket/s3/client.h"
#include "features/bucket/stored_object.h"
#include "oklog/record/erased_records.h"

namespace oklog::bucket {

// Both files have no name while they are used, and each is about as large as the object.
struct rewrite_dirs {
  std::string download;
  std::string store;  // which removes what a crash leaves of a segment that is being written
};

// Returns the name of the new object, whose footer was read back; nothing if no record is left. The
// old one stays. Errors: those of the client and the disk; corruption.
env::awaitable<result<std::optional<object_name>>> rewrite_object(env::environment env, client& to,
                                                                  stored_object object,
                                                                  erased_ptr listed,
                                                                  rewrite_dirs dirs);

}  // namespace oklog::bucket
