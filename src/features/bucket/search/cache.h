// Ranges of objects that were read lately, in files that may be deleted at any time. Those that
// were not used for longest go first; after a restart, the oldest. Failures are counted and logged,
// and are misses. Loop thread only.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>

#include "features/bucket/s3/client.h"
#include "oklog/base/hash.h"

namespace oklog::bucket {

class cache {
 public:
  // Keeps nothing if `dir` is empty or `bytes_max` is 0. Its directory is read at the first use. It
  // leaves a tenth of the disk free, up to 2 GiB, and `reserve` besides.
  cache(env::environment env, std::string dir, std::uint64_t bytes_max, std::uint64_t reserve = 0);
  ~cache();

  // A range that lies within one that was put; a whole object is the range from 0 to its size.
  env::awaitable<std::optional<std::string>> get(std::string key, byte_range range);
  // The same, with the `object_bytes` that it was put with.
  env::awaitable<std::optional<fetched_range>> find(std::string key, byte_range range);
  env::awaitable<void> put(std::string key, std::uint64_t offset, std::string bytes,
                           std::uint64_t object_bytes = 0);
  // All ranges of that object: they failed their checks, or it was written again.
  env::awaitable<void> forget(std::string key);
  // Deletes the ranges of all other objects (rule E10). `keys`: their xxh3_128(); outlives the
  // call. Error: a file could not be deleted, now or earlier; each call tries again.
  env::awaitable<result<>> keep_only(const std::set<hash128>& keys);
  bool has(std::string_view key) const;
  // Shrinks if the disk is short of room. put() does that too; call this now and then.
  env::awaitable<void> give_way();

  std::uint64_t bytes() const;  // on the disk
  std::uint64_t bytes_max() const;
  std::uint64_t failures() const;

 private:
  class impl;
  std::unique_ptr<impl> impl_;
};

}  // namespace oklog::bucket
