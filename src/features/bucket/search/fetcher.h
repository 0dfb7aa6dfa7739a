// Reads one query's byte ranges from the cache or the bucket, up to a limit. Loop thread only.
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
  // The arguments must outlive the fetcher. `bytes_max` is the value of -bucket.query-max.
  fetcher(env::scheduler& loop, client& from, cache& kept, std::uint64_t bytes_max);

  // See `caller::hurried`.
  void hurry() { caller_.hurried = true; }
  // Calls may overlap. Fails with an S3 client error, or with the error from ended().
  env::awaitable<result<fetched_range>> get(std::string key, byte_range range);
  // Drops the object's cached data after a failed check, so that the next get() reads the bucket.
  env::awaitable<void> forget(std::string key);
  void note_damage(failed_read damage) { client_.note_damage(std::move(damage)); }

  // Set once reading has stopped: `no_space` at the limit, or `unavailable` if the bucket is down.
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
