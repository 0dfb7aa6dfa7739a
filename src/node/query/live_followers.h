// Follows the other ingesters of the cluster for one stream: one connection to each that is in
// service (POST /ingest/_stream), whose batches are pushed to the stream's watcher. Loop thread
// only.
//
// A member that joins is followed from the start of the stream. One that leaves or dies is dropped;
// if it comes back, it is followed from where it was (for the last gone_ingesters_max of them). A
// broken connection is retried with backoff. The ingester then resends what it still has of the
// gap, possibly with duplicates, and the watcher is told that it has missed the rest.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "node/cluster/membership.h"
#include "node/ingest/live.h"
#include "node/query/answer_writer.h"
#include "oklog/api/part_api.h"
#include "oklog/env/task_group.h"

namespace oklog::node {

// No more is read again after a broken connection.
inline constexpr std::chrono::milliseconds gap_max = std::chrono::minutes(10);
inline constexpr std::size_t gone_ingesters_max = 64;
inline constexpr std::size_t skipped_max = 64;

class live_followers {
 public:
  // The stream begins now. `into` outlives it, and determines which late lines are requested.
  live_followers(env::environment env, const membership& members, query q, live_watcher& into);
  ~live_followers();

  // After an interruption, also queries for lines that arrived during it with older timestamps, as
  // far back as the stream's start, or as q.from if `has_history` is true. This reads up to ten
  // minutes of lines again, so the stream or its reader must remove the duplicates.
  void include_late_lines(bool has_history) { late_floor_ = has_history ? q_.from : begun_.since; }
  // Until its task is stopped; then no connection is left.
  env::awaitable<void> run(env::event& changed);
  // Until every ingester that was there when it began is followed, or does not answer.
  env::awaitable<void> until_followed();
  // Those that were followed and are not heard now, be it that they have died: where one lives
  // behind a cut, what it takes in is missing for now. And what was missed for longer than gap_max:
  // that is missing for good.
  // If `with_absent` is true, this includes ingesters that were already down at the start.
  void add_missing(coverage& covered, bool with_absent) const;
  void add_late(stream_state& is) const;
  // The address of an ingester that is in service and cannot be followed; empty if there is none.
  std::string unfollowed() const;

 private:
  struct position {
    ulid since;       // the ingester has given all that is older
    boot_time heard;  // when we learned that
  };
  struct follower {
    explicit follower(env::scheduler& loop) : tasks(loop) {}
    bool tried = false;    // followed, or it did not answer
    bool history = false;  // ask for what came since then
    bool lost = false;     // it was followed, and then not
    position at;
    std::optional<ulid> joined_since;  // If it is new, the stores are queried from this ID.
    env::task_group tasks;
  };
  env::awaitable<void> update();
  env::awaitable<void> follow(std::string address, follower& f);
  env::awaitable<result<api::part_answer>> connect(std::string address, query asked);
  env::awaitable<result<>> read(std::string address, follower& f);
  void remember(const std::string& address, const position& at);
  void remember_absent();
  void note_version(const std::string& address, const answer_summary& said);
  void note_unread(const std::string& address, const api::unread_part& part);
  void note_gap(const std::string& address, const ulid& since);
  ulid with_late_lines(const ulid& since) const;
  std::uint64_t newest_late_ms() const;

  env::environment env_;
  const membership& members_;
  query q_;
  live_watcher& into_;
  position begun_;
  ulid late_floor_ = ulid_max;  // Late lines are queried only from this ID onwards.
  bool first_ = true;
  env::event tried_;
  std::map<std::string, std::unique_ptr<follower>> followers_;
  std::map<std::string, position> gone_;  // and since when
  std::set<std::string> died_;            // of them, while they were followed
  std::deque<std::string> gone_order_;
  std::set<std::string> skipped_;     // a sentence each
  std::set<std::string> outdated_;    // too old to understand the query
  std::set<std::string> lack_added_;  // too old to give the added parts that were asked for
  std::set<std::string> late_;        // that took lines which were too late for a stream
  std::uint64_t times_late_ = 0;
};

}  // namespace oklog::node
