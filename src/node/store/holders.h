// Which stores are to hold what is consumed: those that are alive, admitted and take pieces, and
// how many copies are wanted (rules K7, K8, K14). Loop thread only.
//
// The factor is the largest that any store of the roster is set to. With fewer stores than that
// nothing is consumed, and the ingesters' disks are the queue. One exception: a store whose roster
// has never held another one makes the one copy that it can, unless an ingester remembers two.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/cluster/membership.h"
#include "node/cluster/roster_keeper.h"
#include "oklog/base/metrics.h"
#include "oklog/env/env.h"
#include "oklog/store/placement.h"

namespace oklog::node {

inline constexpr duration refusal_pause = std::chrono::seconds(30);
// So long after a start nothing is said of stores that are not there yet.
inline constexpr duration start_patience = std::chrono::seconds(10);

class holders {
 public:
  // Both outlive it. `no_room`: this store's disk is nearly full.
  holders(env::environment env, const membership& members, const roster_keeper& roster,
          std::function<bool()> no_room, metrics_registry& registry);

  // Nothing where there are too few.
  std::optional<store_placement> placement();
  unsigned factor() const { return roster_.roster().factor(); }
  // So it was when last asked for: nothing is consumed.
  bool short_of_stores() const { return short_of_stores_; }
  // So it was then: this store has no room, and there are enough others. They consume, too.
  bool leaves_it_to_others() const { return leaves_it_to_others_; }
  // So it was then: it has no room, and there are too few others. What waits on its own node takes
  // no more room when it is consumed, and nothing would ever get smaller otherwise. Or no other
  // site can be told that copies stay in this one (rule K38).
  bool own_queue_alone() const { return own_queue_alone_; }
  // This store takes nothing new, and lets go of all that it has.
  bool draining() const { return roster_.self().draining; }
  // How many took pieces then, and whether it is the only store that was ever known.
  unsigned accepting() const { return accepting_; }
  bool alone() const { return was_lone_; }
  // The stores among which partitions have their homes (K7): all that count, but those that are
  // held for gone, so that a short absence moves nothing.
  std::vector<std::string> homes() const;
  // Those of them that have no room: what they lack has its home at the next in rank.
  std::set<std::string> full() const;
  // Empty until sites are in force.
  site_map sites() const;
  // Whether each partition has a home outside this store's site.
  bool homes_in_other_site() const;
  // It did not take a piece: passed over for a while.
  void refused(const std::string& store);

 private:
  bool lone() const;
  bool keep_own_copy(store_placement& p);
  bool may_hold(const ulid& store) const;

  env::environment env_;
  const membership& members_;
  const roster_keeper& roster_;
  std::function<bool()> no_room_;
  boot_time since_;  // this process runs
  std::map<std::string, boot_time> passed_over_;
  unsigned accepting_ = 0;
  bool short_of_stores_ = false;
  bool leaves_it_to_others_ = false;
  bool own_queue_alone_ = false;
  bool said_short_ = false;
  bool was_lone_ = false;
  gauge wanted_;
  gauge short_;
};

}  // namespace oklog::node
