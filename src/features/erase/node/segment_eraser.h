// Removes erased records from a store's segments. It checks each file against the erasures in
// effect (rule E11), adds any late lines to their lists (rule E2), and rewrites the files that
// contain erased records (rule E9). Loop thread only.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/erasures/erasure_location.h"
#include "node/erasures/erasure_source.h"
#include "node/store/storer.h"
#include "oklog/store/erasure_checks.h"

namespace oklog::node {

class segment_eraser final : public erasure_location {
 public:
  // `searching` returns true while this node runs a query. The references must outlive the eraser.
  segment_eraser(env::environment env, storer& store, erasure_source& source,
                 const disk_watch& disk, std::function<bool()> searching,
                 metrics_registry& registry);

  void start(env::task_group& tasks);

  std::string name() const override { return "segments"; }
  erasure_remains remains_of(const erasure_in_force& e) const override;

 private:
  env::awaitable<void> check_loop();
  env::awaitable<bool> check_some();
  env::awaitable<void> add_found(std::vector<check_job> jobs);
  void end_check(const check_job& job);
  env::awaitable<void> save_checks(bool last);

  env::awaitable<void> rewrite_loop();
  void note_news();
  void plan_round();
  env::awaitable<void> rewrite_round();
  env::awaitable<bool> rewrite(segment_ptr segment);

  env::awaitable<void> wait_for_work();
  env::awaitable<void> work_gently(std::function<void()> work);
  void give_up_for_now(std::map<std::string, boot_time>& failed, const std::string& segment,
                       const std::string& why);
  std::set<std::string> still_resting(std::map<std::string, boot_time>& failed) const;

  env::environment env_;
  storer& store_;
  erasure_checks& checks_;
  erasure_source& source_;
  const disk_watch& disk_;
  std::function<bool()> searching_;
  boot_time searched_until_{};  // Searches are considered active until this time.
  boot_time save_again_{};      // The earliest time of the next save.
  // These map a segment's name to the time of its next retry.
  std::map<std::string, boot_time> failed_checks_;
  std::map<std::string, boot_time> failed_rewrites_;
  std::size_t listed_ = 0;  // The count of erasures plus erased records at the last change.
  boot_time last_news_{};
  std::optional<boot_time> waiting_since_;  // Since when a segment has awaited a rewrite round.
  std::vector<std::string> round_;          // The segments that are due to be rewritten.
  counter checked_;
  counter rewritten_;
  counter late_lines_;
  counter failures_;
  gauge waiting_;
};

}  // namespace oklog::node
