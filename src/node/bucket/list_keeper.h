// Looks after all in the bucket but uploads and weeks: day lists, expiry, losses and restores.
// Loop thread only.
#pragma once

#include <string>

#include "node/bucket/bucket_sweeper.h"
#include "node/bucket/cluster_lives.h"
#include "node/bucket/list_writer.h"
#include "oklog/api/status_api.h"

namespace oklog::node {

class list_keeper final : public api::bucket_admin {
 public:
  // `parts` outlives it. Somebody else keeps the index fresh.
  explicit list_keeper(const bucket_parts& parts);

  // Until its task is stopped.
  env::awaitable<void> run();
  // Adds warnings and notes.
  void add_status(api::node_status& s) const;

  env::awaitable<api::bucket_report> report() override;
  env::awaitable<result<>> adopt(ulid old) override;
  env::awaitable<result<api::bucket_losses>> accept_losses() override;

 private:
  env::awaitable<void> round();
  env::awaitable<result<>> work(bucket::contents_ptr known);
  env::awaitable<result<>> look_again(api::bucket_report& report);
  result<> check_may_write() const;
  api::bucket_losses losses(const bucket::contents& known) const;
  void add_losses(const bucket::contents& known, api::node_status& s) const;
  void look_at_coming_times(const bucket::contents& known);

  const bucket_parts& parts_;
  cluster_lives lives_;
  times_ledger times_;
  merge_prover prover_;
  list_writer writer_;
  bucket_sweeper sweeper_;
  std::string failure_;  // of the last round
  std::optional<api::notice> shorter_time_;
};

}  // namespace oklog::node
