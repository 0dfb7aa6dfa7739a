// In a bucket with versioning, deletes the old versions that may contain erased records, and tracks
// the versions that remain (rule E17). No other code deletes versions. Loop thread only.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "features/bucket/erasing/old_versions.h"
#include "features/bucket/node/erasure_ledger.h"
#include "features/bucket/node/manifest_keeper.h"
#include "node/erasures/erasure_location.h"
#include "oklog/env/event.h"

namespace oklog::node {

class version_eraser {
 public:
  // The arguments must outlive the eraser.
  version_eraser(const bucket_context& context, const erasure_ledger& ledger,
                 const manifest_keeper& manifests);

  // Runs until the task is cancelled, and deletes versions only for unfinished erasures.
  env::awaitable<void> run();
  // Deletes versions even for finished erasures, on an admin's request. Passes on S3 client errors.
  env::awaitable<result<api::erased_versions>> erase_all();
  // Schedules a new check. Call this when another store has deleted versions.
  void look_again();

  // Versions are deleted last, so the result is valid only once all objects and indexes are clean.
  erasure_remains remains_of(const erasure_in_force& e) const;
  void add_status(api::node_status& s) const;

 private:
  // Records which old versions remained for one erasure at the last listing.
  struct finding {
    erased_ptr list;                     // The list of erased records that was checked.
    std::vector<std::string> obstacles;  // Empty if no versions remain.
    std::uint64_t attempts = 0;
    boot_time next_attempt{};
  };
  // The state of one pass over several erasures.
  struct pass {
    bool ordered = false;  // True if an admin requested the pass.
    std::map<std::string, result<std::vector<bucket::object_version>>> listed;  // By prefix.
    std::map<std::string, std::string> refused;  // Maps a key to the reason for the refusal.
    std::uint64_t deleted = 0;
    std::optional<result<bool>> versioning;  // Requested at most once per pass.
  };

  env::awaitable<void> round();
  env::awaitable<result<>> go_through(pass& p);
  std::vector<erasure_in_force> due_now(const erasure_inventory& survey, bool ordered);
  env::awaitable<result<>> look_after(pass& p, const erasure_in_force& e);
  env::awaitable<bool> may_have_versions(pass& p);
  // Describes a failure for the receipt. Returns "" if the failure shows that no versions exist.
  std::string about_failure(const pass& p, const error& why) const;
  env::awaitable<result<std::vector<bucket::deleted_object>>> clear(pass& p,
                                                                    const erasure_in_force& e,
                                                                    const std::string& prefix);
  env::awaitable<result<std::vector<bucket::deleted_object>>> find(pass& p,
                                                                   const erasure_in_force& e,
                                                                   const std::string& prefix);
  env::awaitable<result<>> remove(pass& p, const bucket::deleted_object& object);
  // Returns the reason why the object's versions must be kept, or "" if they may be deleted.
  std::string why_spared(const pass& p, const erasure_in_force& e,
                         const bucket::deleted_object& object) const;
  std::string why_left(const pass& p, const erasure_in_force& e,
                       const bucket::deleted_object& object) const;
  // Returns when the erasure finished, by the bucket's clock, or nullopt if it is unfinished.
  std::optional<wall_time> end_of(const erasure_in_force& e) const;

  const bucket_context& context_;
  const erasure_ledger& ledger_;
  const manifest_keeper& manifests_;
  std::map<ulid, finding> findings_;  // Keyed by erasure ID.
  bool busy_ = false;                 // True while a pass is running.
  env::event idle_;
  counter deleted_;
};

}  // namespace oklog::node
