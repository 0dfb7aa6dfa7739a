// Removes erased records from a store's segments: checks each file against the erasures in force
// (rule E11), adds the late lines that it finds to the lists (E2), and rewrites the files that hold
// listed records (E9). Loop thread only.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/erasures/erasure_place.h"
#include "node/erasures/erasure_source.h"
#include "node/store/storer.h"
#include "oklog/store/erasure_checks.h"

namespace oklog::node {

class segment_eraser final : public erasure_place {
 public:
  // `searching`: whether this node is answering a query. All references outlive it.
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
  boot_time searched_until_{};  // searches count as going on
  boot_time save_again_{};      // not before
  // Segments, each with the time of its next try.
  std::map<std::string, boot_time> failed_checks_;
  std::map<std::string, boot_time> failed_rewrites_;
  std::size_t listed_ = 0;  // erasures and their records, when they last grew
  boot_time last_news_{};
  std::optional<boot_time> waiting_since_;  // a segment has listed records, and is in no round
  std::vector<std::string> round_;          // segments that are due
  counter checked_;
  counter rewritten_;
  counter late_lines_;
  counter failures_;
  gauge waiting_;
};

}  // namespace oklog::node
