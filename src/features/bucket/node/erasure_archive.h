// Rule E12: keeps the lists of all erasures in the bucket, and learns those that lie there before
// this store uses it. Loop thread only.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "features/bucket/erasing/stored_erasures.h"
#include "features/bucket/node/bucket_context.h"

namespace oklog::node {

class erasure_archive {
 public:
  // `context` outlives it. From here on its index waits for the lists of each cluster.
  explicit erasure_archive(const bucket_context& context);
  ~erasure_archive();
  erasure_archive(const erasure_archive&) = delete;
  erasure_archive& operator=(const erasure_archive&) = delete;

  // Until its task is stopped.
  env::awaitable<void> run();
  // Whether the bucket has that very list.
  bool has(const erasure_in_force& e) const;
  // Why the last attempt to write lists has failed; empty if it has not.
  const std::string& failure() const { return failure_; }
  // Reads every list below this cluster's id, and writes damaged ones again. Returns their keys.
  // Errors: those of the client.
  env::awaitable<result<std::vector<std::string>>> mend();

 private:
  env::awaitable<void> round();
  env::awaitable<result<>> write_missing();
  env::awaitable<result<>> remove_hosts(ulid cluster);
  env::awaitable<result<>> learn(ulid cluster);
  // Nothing if it cannot be used.
  env::awaitable<result<std::optional<erasure>>> read(ulid cluster, bucket::erasure_name name);
  env::awaitable<result<>> write(ulid cluster, erasure_ptr what);

  const bucket_context& context_;
  // Below this cluster's id. All their records are on this node's lists.
  ulid cluster_;
  std::set<bucket::erasure_name> stored_;
  std::string failure_;
  ulid without_hosts_;  // the cluster for which remove_hosts() has succeeded since the start
};

}  // namespace oklog::node
