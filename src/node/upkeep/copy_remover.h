// Lets go of copies that this store is not to hold any more (rule K13): of partitions whose home
// set does not name it, and, while it drains, of all. And answers other stores that are about to
// let go of theirs. Loop thread only; disk and digests on the pool.
//
//   mark    on disk, and in the catalogue: nobody counts this copy, though it is listed and read
//   ask     the home set, whether each of them holds every record of it; a no clears the mark,
//           but for that of a store without room, for which the next in rank stands in (rule K7)
//   hold    two more minutes, in which whoever has listed it may still read it
//   trash
//
// Of stores that all want to go, the one that has marked last is told no by the others: so N
// copies stay, whatever each of them knows of the others.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "node/cluster/membership.h"
#include "node/cluster/roster_keeper.h"
#include "node/store/holders.h"
#include "node/upkeep/record_question.h"
#include "node/upkeep/repair_plan.h"
#include "oklog/api/confirm_api.h"
#include "oklog/base/metrics.h"
#include "oklog/env/env.h"
#include "oklog/node/config.h"
#include "oklog/store/store_log.h"

namespace oklog::node {

class copy_remover final : public api::confirm_service {
 public:
  // All outlive it. `log` is the store's.
  copy_remover(env::environment env, const store_options& options, store_log& log,
               const holders& stores, roster_keeper& roster, const membership& members,
               known_gaps& gaps, metrics_registry& registry);

  env::awaitable<void> run();

  std::string store_id() const override { return log_.store_id(); }
  api::holding has_digest(const partition& where, const set_digest& digest,
                          const set_digest& labels) const override;
  env::awaitable<api::holding> has_records(partition where, some_records records) override;

 private:
  struct consent {
    std::vector<std::string> by;  // stores
    bool too_old = false;         // one of them would throw it away
    friend bool operator==(const consent&, const consent&) = default;
  };
  struct confirmed {
    std::vector<std::string> names;  // what was asked about, and nothing else
    consent given;
    boot_time until{};
  };
  struct pause {
    boot_time until{};
    unsigned refusals = 0;
  };
  // What is held here of a partition: all its segments, none of them damaged.
  struct own_copy {
    catalogue_partition held;
    std::vector<segment_ptr> segments;
  };
  env::awaitable<void> pass_and_count();
  env::awaitable<void> pass();
  env::awaitable<void> look_at(catalogue_partition p, std::vector<std::string> ranked);
  env::awaitable<void> let_go(partition where, std::vector<std::string> ranked);
  // False where it cannot be written down.
  env::awaitable<bool> raise_floor(const catalogue_partition& p);
  bool has_moved_to_bucket(const std::string& store, const catalogue_partition& p) const;
  bool is_too_old_for(const std::string& store, const catalogue_partition& p) const;
  env::awaitable<bool> mark(partition where, bool on);
  // Nothing where there is none, or some of it is damaged.
  std::optional<own_copy> sound_copy(const partition& where) const;
  // The stores, as many as copies are wanted, that hold all of `own`, by rank; those are passed
  // over that are full and do not. Empty where they are fewer.
  env::awaitable<consent> who_hold(const own_copy& own, std::vector<std::string> ranked,
                                   bool by_digest_alone);
  // What it says of the digest; unless by_digest_alone, yes or no, for every record. Error: `own`
  // cannot be read.
  env::awaitable<result<api::holding>> ask(std::string store, const own_copy& own,
                                           bool by_digest_alone);
  // No also where it cannot be asked.
  env::awaitable<api::holding> ask_digest(std::string store, const catalogue_partition& own);
  bool breaks_site_proof(const std::vector<std::string>& left) const;
  void put_off(const partition& where);
  bool may_confirm(const partition& where) const;

  env::environment env_;
  store_options options_;
  store_log& log_;
  const holders& stores_;
  roster_keeper& roster_;
  const membership& members_;
  api::confirm_client client_;
  record_question question_;
  known_gaps& gaps_;
  std::map<partition, confirmed> held_;
  std::map<partition, pause> pauses_;
  bool was_draining_ = false;
  gauge releasing_;
};

}  // namespace oklog::node
