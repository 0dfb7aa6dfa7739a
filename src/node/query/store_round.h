// All stores, asked once to pin what they hold of a span of time, and the plan of who reads what of
// it (rules K17, K18). The bucket is pinned last (B6), and counts as one more store. The pins are
// held as long as this is. Loop thread only.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/cluster/ask_members.h"
#include "node/cluster/membership.h"
#include "node/coverage/response_tally.h"
#include "node/query/own_part.h"
#include "node/query/query_plan.h"
#include "node/query/stall_detector.h"
#include "oklog/api/pin_api.h"
#include "oklog/env/event.h"
#include "oklog/env/task_group.h"

namespace oklog::node {

// "store ", "ingester ", "ingeststore "
std::string kind(cluster::role r);

inline bool serves_ingest(const cluster::member& m) {
  return in_service(m) && has_ingest(m.data.role);
}
inline bool serves_store(const cluster::member& m) {
  return in_service(m) && has_store(m.data.role);
}
// Why members beyond members_asked_max are missing, for rounds that cannot wait in ask_members().
inline error not_asked() {
  return member_answer<bool>().answer.error();
}

inline constexpr duration part_open_wait = std::chrono::seconds(7);
inline constexpr const char* was_silent = "it did not respond for half a second";

// The client for the requests of one query. Its connections are kept only for that query.
http::client client_for_query(env::environment env);

// Members that did not answer, and why. They are not asked again for the same query.
using silent_members = std::map<ulid, std::string>;

class old_hours_visit;

class store_round {
 public:
  struct store {
    std::string id;
    ulid member;
    std::string who;  // "store 01H... at 10.0.0.3:7650", empty: this node
    std::string address;
    std::shared_ptr<own_part> own;     // either this ...
    std::optional<api::held_pin> pin;  // ... or that
    bool settled = false;              // pinned, or failed
    std::uint64_t heard = 0;           // signs of life
    stall_detector stall = {};
    bool bucket = false;  // no member: `own` reads the bucket
    catalogue_days days() const { return own ? own->days() : (*pin)->days; }
    store_catalogue held() const { return join_days(id, days()); }
  };

  // `labels`: copies that know different labels count as different. `first`: an earlier round of
  // the same query that still holds its pins, or null; the new pins are attached to those. `bucket`
  // is null if the node has none.
  store_round(http::client peers, const membership& members, bool labels, old_hours_visit* bucket,
              const store_round* first = nullptr)
      : env_(peers.environment()),
        peers_(std::move(peers)),
        members_(members),
        labels_(labels),
        bucket_(bucket),
        first_(first),
        news_(env_.loop) {}

  // Waits until each store has answered or failed, and starts again if that took longer than
  // own_parts::round_max. Does not wait for stores that are silent for part_quiet, once all their
  // data must be on stores that answered (rules K15, K19). Results go to `roll`, failures also to
  // `silent`. At most `stores_max` are asked.
  env::awaitable<void> ask(ulid from, ulid to, own_parts& own, std::size_t memory,
                           std::size_t stores_max, response_tally& roll, silent_members& silent);

  const std::vector<store>& stores() const { return stores_; }
  // Returns the member IDs of the pinned stores, as the tally has them.
  std::set<std::string> pinned_ids() const;
  // What all that answered know together (rule K18), this node too.
  const cluster::roster& roster() const { return roster_; }
  // Adds the stores that know other erasures than `list` for the pinned time.
  void add_differing(const erased_ptr& list, differing_nodes& to) const;
  query_plan& plan() { return plan_; }
  const query_plan& plan() const { return plan_; }

 private:
  env::awaitable<void> ask_all(ulid from, ulid to, std::size_t stores_max,
                               const cluster::roster& own, response_tally& roll,
                               silent_members& silent);
  env::awaitable<void> wait_for(std::vector<store>& asked, env::task_group& asking,
                                const cluster::roster& own, const response_tally& roll);
  env::awaitable<void> look_at(std::vector<store>& asked);
  bool may_go_without_silent(const std::vector<store>& asked, const cluster::roster& own,
                             const response_tally& roll) const;
  env::awaitable<void> pin_one(cluster::member m, ulid from, ulid to, store& into,
                               response_tally& roll, silent_members& silent);
  env::awaitable<void> pin_bucket(ulid from, ulid to, std::size_t memory);
  std::string token_of(const std::string& id) const;

  env::environment env_;
  http::client peers_;
  const membership& members_;
  const bool labels_;
  old_hours_visit* const bucket_;
  const store_round* first_;
  env::event news_;
  ulid from_;
  ulid to_;
  std::vector<store> stores_;
  cluster::roster roster_;
  std::optional<hash128> roster_hash_;  // this node's, as the others were told
  day_cache* cache_ = nullptr;
  query_plan plan_;
};

}  // namespace oklog::node
