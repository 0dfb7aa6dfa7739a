// The objects of a bucket for `oklog cat`, read from front to back in pieces.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "features/bucket/erasing/stored_erasures.h"
#include "features/bucket/s3/client.h"
#include "oklog/base/read_ahead.h"
#include "oklog/env/real.h"

namespace oklog::cmd {

// Blocking: each call runs the world's loop until it has its answer.
class object_input {
 public:
  // `options.where` is one object, or a folder.
  object_input(env::real_world& world, bucket::client_options options);

  // That one, or those of all hours in the folder. Errors: those of the client; not_found.
  result<std::vector<std::string>> keys();
  // Rule E12: the lists of the clusters that lie beside those of these keys.
  result<bucket::erased_in_bucket> erased(const std::vector<std::string>& keys);
  std::string url_of(const std::string& key) const;
  // This outlives the result.
  read_ahead::source open(const std::string& key);
  // Whether the last request got no answer.
  bool away() const { return away_; }

 private:
  template <class T>
  result<T> wait_for(env::awaitable<result<T>> request);

  env::real_world& world_;
  std::string one_;  // empty: a folder
  const bucket::client_options options_;
  bucket::client client_;
  bool away_ = false;
};

}  // namespace oklog::cmd
