// Hours that have left the disks, as queries see them: one more holder, which is asked after the
// stores (rules B6 to B8). The bucket implements this. Loop thread only.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "node/coverage/verdict.h"
#include "node/query/own_part.h"

namespace oklog::node {

// One query's use of the old hours, over all its rounds.
class old_hours_visit {
 public:
  virtual ~old_hours_visit() = default;

  // Call it after pinning the stores (rule B6). The first call is for the query's matches, later
  // ones are for the lines around them. Returns null if no old hour has a part in that time.
  virtual env::awaitable<std::shared_ptr<own_part>> pin(ulid from, ulid to,
                                                        const cluster::roster& roster,
                                                        std::vector<const store_catalogue*> disks,
                                                        std::size_t memory) = 0;
  // The newest id that may be missing, while the query has not got there.
  virtual std::optional<ulid> gate() const = 0;
  // The query has given out all that is newer, and needs more.
  virtual void arrive_at(const ulid& id) = 0;
  virtual bool may_end_early() const = 0;
  virtual void note_missing(std::string why) = 0;

  virtual void add_to(accounting& who) const = 0;
  virtual void add_to(query_stats& stats) const = 0;
};

// What tells one copy of a partition from another. It includes the labels, which may become known
// later and change what a query finds.
struct copy_digest {
  partition where;
  set_digest records;
  set_digest labels;
};

// No method makes a request.
class old_hours {
 public:
  virtual ~old_hours() = default;

  // `q` outlives the visit. `may_end_early`: the newest lines come first, and the query may have
  // enough of them before it gets to old hours. Until then, their gaps and delays do not count.
  virtual std::unique_ptr<old_hours_visit> visit(const query& q, bool may_end_early) const = 0;
  // For a node that is alone: whether its own disk is not enough for that query.
  virtual bool is_needed_for(const query& q) const = 0;
  // What an answer from this node's disk alone has to say about old hours.
  virtual coverage note_for_disks(const query& q) const = 0;
  // Adds what an answer would say now.
  virtual void predict(accounting& who) const = 0;
  // The copies in the time of `who` that none of `disks` has. Notes in `who` if there may be more.
  virtual std::vector<copy_digest> beyond(const std::vector<const store_catalogue*>& disks,
                                          accounting& who) const = 0;
};

}  // namespace oklog::node
