// Whether a cluster has come to rest: every node serves and knows all others, ingesters have handed
// over all they had, no copy is missing, replicas are equal, and every store answers in full with
// everything that is owed. Asked of the nodes themselves, again and again.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "oklog/store/catalogue.h"
#include "testing/history/disk_judge.h"
#include "testing/history/erasing_admin.h"
#include "testing/history/fleet.h"
#include "testing/history/questions.h"

namespace oklog::history {

class quiet {
 public:
  quiet(sim::world& world, fleet& nodes, disk_judge& disks, bucket_judge& objects, questions& asker,
        erasing_admin& admin, const plan& p);

  env::awaitable<void> look_for_ever(duration every);
  // Members whose disks are lost: an operator says so, at every node, until all have heard it.
  void forget(const std::vector<std::string>& members);

  // Of the stores that were told to drain one goes on, and is empty in the end, where enough others
  // are left; the rest are told to stay.
  void end_drains(const std::set<std::size_t>& told);

  // While the bucket is away only answers about recent lines must be full.
  void set_bucket_away(bool away) { bucket_away_ = away; }
  // From now on nothing may be overdue: uploads, day lists, deletions.
  void expect_all_due() { all_due_ = true; }
  void note_new_cluster() { drains_.reset(); }
  void note_drain_cancelled() { drains_.reset(); }
  bool has_drained_store() const { return drains_.has_value(); }
  bool is_bucket_away() const { return bucket_away_; }

  bool acquainted() const { return acquainted_; }
  bool reached() const { return reached_; }
  const std::string& why_not() const { return why_not_; }
  // What was seen before does not count.
  void begin_again();
  std::uint64_t pieces_repaired() const { return repaired_; }

 private:
  env::awaitable<std::string> look();
  std::string look_at_disks();
  env::awaitable<std::string> look_at_members();
  env::awaitable<std::string> look_at_stores();
  env::awaitable<std::string> look_at_gauges(bool may_miss_copies);
  env::awaitable<std::string> look_at_answers();
  env::awaitable<void> tell_to_forget();
  env::awaitable<void> tell_to_drain();
  env::awaitable<void> restart_if_advised();
  std::string compare(const std::vector<store_catalogue>& all) const;
  std::vector<std::size_t> present() const;

  sim::world& world_;
  fleet& nodes_;
  disk_judge& disks_;
  bucket_judge& objects_;
  questions& asker_;
  erasing_admin& admin_;
  const plan& plan_;
  std::set<std::string> to_forget_;
  std::set<std::pair<std::size_t, std::string>> forgotten_;  // by whom
  std::map<std::size_t, bool> to_drain_;                     // or to stay, who has not heard it
  std::optional<std::size_t> drains_;
  std::map<std::size_t, duration> queued_since_;  // When each node's queue was last seen empty.
  bool at_rest_ = false;  // asked whether it is quiet, not only whether all know each other
  bool bucket_away_ = false;
  bool all_due_ = false;
  bool acquainted_ = false;
  bool reached_ = false;
  std::uint64_t looks_ = 0;
  std::string why_not_ = "nobody has looked yet";
  std::uint64_t repaired_ = 0;
};

}  // namespace oklog::history
