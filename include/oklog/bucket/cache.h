// Ranges of objects that were read lately, in files that may be deleted at any time. Failures are
// counted and logged, and are misses. Loop thread only.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "oklog/bucket/client.h"

namespace oklog::bucket {

class cache {
 public:
  // Keeps nothing if `dir` is empty or `bytes_max` is 0. Its directory is read at the first use.
  cache(env::environment env, std::string dir, std::uint64_t bytes_max);
  ~cache();

  // Exactly the range that was put; a whole object is the range from 0 to its size.
  env::awaitable<std::optional<std::string>> get(std::string key, byte_range range);
  env::awaitable<void> put(std::string key, std::uint64_t offset, std::string bytes);
  // All ranges of that object: they failed their checks, or it was written again.
  env::awaitable<void> forget(std::string key);
  std::uint64_t bytes() const;

 private:
  class impl;
  std::unique_ptr<impl> impl_;
};

}  // namespace oklog::bucket
