// How one query reads ranges of objects: from the cache or from the bucket, up to its limit. Loop
// thread only.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "features/bucket/s3/client.h"
#include "features/bucket/search/cache.h"
#include "oklog/env/task_group.h"

namespace oklog::bucket {

class fetcher {
 public:
  // All outlive it. `bytes_max`: -bucket.query-max.
  fetcher(env::scheduler& loop, client& from, cache& kept, std::uint64_t bytes_max);

  // As caller::hurried says.
  void hurry() { caller_.hurried = true; }
  // Any number at once. Errors: those of the client; ended().
  env::awaitable<result<fetched_range>> get(std::string key, byte_range range);
  // What was read of that object failed its checks: the next get() asks the bucket.
  env::awaitable<void> forget(std::string key);

  // Why the bucket is not asked any more: no_space at the limit, unavailable if it is away.
  const std::optional<error>& ended() const { return ended_; }
  std::uint64_t bytes_max() const { return bytes_max_; }
  const traffic& used() const { return caller_.used; }

 private:
  env::awaitable<result<fetched_range>> ask_bucket(const std::string& key, byte_range range);
  env::awaitable<void> request(const std::string& key, byte_range range,
                               result<fetched_range>& out);
  void note_failure(const error& why, bool others_answered);

  env::scheduler& loop_;
  client& client_;
  cache& cache_;
  const std::uint64_t bytes_max_;
  caller caller_;
  std::uint64_t bytes_asked_ = 0;
  std::uint64_t answers_ = 0;
  std::uint64_t forgotten_ = 0;
  unsigned failures_in_a_row_ = 0;
  std::set<env::task_group*> under_way_;
  std::optional<error> ended_;
};

}  // namespace oklog::bucket
