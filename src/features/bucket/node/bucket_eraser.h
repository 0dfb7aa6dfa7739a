// Checks objects for erased records, and re-uploads them without those records (rule E15). The
// `erasure_ledger` keeps the results for later manifests and deletions. Loop thread only.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "features/bucket/erasing/object_rewrite.h"
#include "features/bucket/node/due_jobs.h"
#include "features/bucket/node/erasure_ledger.h"
#include "features/bucket/node/manifest_keeper.h"
#include "node/disk/disk_watch.h"

namespace oklog::node {

class bucket_eraser {
 public:
  // The referenced arguments must outlive the eraser.
  bucket_eraser(const bucket_context& context, erasure_ledger& ledger,
                const manifest_keeper& manifests, const disk_watch& disk,
                bucket::rewrite_dirs dirs);

  env::awaitable<void> run();
  // Returns the last error for an object's key or a weekly index's folder, or null if it has none.
  const std::string* failure_of(const std::string& key) const;

 private:
  struct failure {
    std::string why;
    std::uint64_t count = 0;
    boot_time not_before{};
  };
  struct job {
    const suspect_object* suspect = nullptr;
    bool may_rewrite = false;
  };

  env::awaitable<void> round();
  std::vector<job> due_now(const erasure_inventory& survey);
  bool is_paused(const std::string& key) const;
  // Records the outcome of an attempt, and returns false if the round should end.
  bool note_outcome(const std::string& key, const result<>& outcome);
  env::awaitable<result<>> look_after(job what);
  env::awaitable<result<>> ask_questions(const suspect_object& suspect);
  env::awaitable<result<bool>> check(const suspect_object& suspect);
  env::awaitable<result<>> replace(const suspect_object& suspect);
  env::awaitable<result<>> read_week(const suspect_week& suspect);

  const bucket_context& context_;
  erasure_ledger& ledger_;
  const manifest_keeper& manifests_;
  const disk_watch& disk_;
  const bucket::rewrite_dirs dirs_;
  due_jobs due_;
  std::map<std::string, failure> failures_;
  counter checked_;
  counter rewritten_;
};

}  // namespace oklog::node
