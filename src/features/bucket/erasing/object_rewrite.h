// Re-uploads an object without its erased records (rule E15, first step). Loop thread only.
#pragma once

#include <optional>
#include <string>

#include "features/bucket/s3/client.h"
#include "features/bucket/stored_object.h"
#include "oklog/record/erased_records.h"

namespace oklog::bucket {

// Each of these directories holds one unlinked file that is about as large as the object.
struct rewrite_dirs {
  std::string download;
  std::string store;  // The store removes any partial segment that a crash leaves here.
};

// Returns the name of the new object after verifying its footer, or nullopt if no records remain.
// Does not delete the old object. Fails with `corruption`, or with an S3 or disk error.
// The new object has template blocks only if `templates` is true.
env::awaitable<result<std::optional<object_name>>> rewrite_object(env::environment env, client& to,
                                                                  stored_object object,
                                                                  erased_ptr listed,
                                                                  rewrite_dirs dirs,
                                                                  bool templates = false);

}  // namespace oklog::bucket
