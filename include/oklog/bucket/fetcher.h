// How one query reads ranges of objects: from the cache or from the bucket, up to its limit. Loop
// thread only.
#pragma once

#include <string>

#include "oklog/bucket/cache.h"
#include "oklog/bucket/client.h"

namespace oklog::bucket {

class fetcher {
 public:
  // Both outlive it. `bytes_max`: -bucket.query-max.
  fetcher(client& from, cache& kept, std::uint64_t bytes_max);

  // Any number at once. Errors: those of the client; no_space, once the limit is reached.
  env::awaitable<result<fetched_range>> get(std::string key, byte_range range);
  // What was read of that object failed its checks: the next get() asks the bucket.
  env::awaitable<void> forget(std::string key);
  const traffic& used() const { return caller_.used; }

 private:
  client& client_;
  cache& cache_;
  std::uint64_t bytes_max_;
  caller caller_;
};

}  // namespace oklog::bucket
