// An empty file without a name, so that a crash leaves nothing behind. Blocking.
#pragma once

#include <memory>
#include <string>

#include "oklog/env/fs.h"

namespace oklog::bucket {

// It has `name` for a moment.
result<std::unique_ptr<env::file>> make_nameless_file(env::filesystem& fs, const std::string& dir,
                                                      const std::string& name);

}  // namespace oklog::bucket
