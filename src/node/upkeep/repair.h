// Makes the copies that are missing here: a store that was away, is new or has lost its disk takes
// from the others what its partitions lack. Loop thread only; disk and checks on the pool.
//
// A pass asks every store in service what it holds, plans (repair_plan.h), looks whether all that
// is held here is held by enough (copy_proof.h), and copies one piece after the other, at a limited
// pace. It removes nothing. A piece that was fetched once is not
// fetched again, one that was refused only after a while. While the disk is full nothing is done;
// the others are told when it stays so.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "node/cluster/membership.h"
#include "node/disk/disk_watch.h"
#include "node/disk/pace.h"
#include "node/store/holders.h"
#include "node/store/piece_copier.h"
#include "node/upkeep/copy_proof.h"
#include "node/upkeep/repair_plan.h"
#include "oklog/api/catalogue_api.h"
#include "oklog/node/config.h"

namespace oklog::node {

// What only stores hold that are away, as far as this one has heard of them while they were there.
// Pure.
struct out_of_reach {
  std::size_t partitions = 0;
  std::uint64_t records = 0;
  std::uint64_t oldest = 0;  // windows
  std::uint64_t newest = 0;
};

// `absent`: what those said last, by store id. `there`: what this store and the others hold.
out_of_reach find_out_of_reach(const std::map<std::string, store_catalogue>& absent,
                               const repair_view& there);

inline constexpr std::size_t fetched_pieces_max = 100'000;  // remembered
inline constexpr std::size_t refused_pieces_max = 10'000;   // remembered

class repairer {
 public:
  // All outlive it. `log` is the store's.
  repairer(env::environment env, const store_options& options, store_log& log,
           const holders& stores, roster_keeper& roster, membership& members, known_gaps& gaps,
           const disk_watch& disk, metrics_registry& registry);

  env::awaitable<void> run();

  // At the last pass.
  std::size_t partitions() const { return plan_.partitions; }  // of all stores
  // With what was copied since.
  const std::optional<store_share>& share() const { return plan_.share; }
  // Also those that may have lost copies since.
  const std::set<partition>& under_replicated() const { return lacking_; }
  // Returns true if those partitions are only waiting to be verified after a store has started or
  // returned. This requires that all stores are up and that no replica is known to be missing.
  bool verifying() const { return recovering() && !lacks_replicas_; }
  // Returns true if this store has verified that its records have enough replicas, and those
  // partitions merely differ between stores because one of them has just missed some writes.
  bool is_only_catching_up() const { return verifying() && proof_.doubtful().empty(); }
  // What only stores hold that are away: answers lack it, until one of them is back.
  const out_of_reach& unreachable() const { return out_of_reach_; }

 private:
  struct progress {
    std::size_t pieces = 0;
    std::uint64_t bytes = 0;
    std::size_t failures = 0;
  };
  enum class outcome { taken, passed_over, failed };

  env::awaitable<void> passes();
  env::awaitable<void> rest();
  env::awaitable<void> pass();
  env::awaitable<void> tell_room();
  // A store that goes away is noticed at once, also during a long pass.
  env::awaitable<void> watch();
  bool note_returns();
  bool recovering() const;
  bool has_heard_all(const repair_view& view) const;
  void show();
  env::awaitable<void> plan(repair_view& view);
  store_catalogue own_catalogue() const;
  env::awaitable<std::vector<store_view>> ask_others();
  env::awaitable<void> announce();
  // What lay in quarantine when this process began was on other stores, too, and is again on as
  // many as before; or it may have been the only copy. True once that stands on disk.
  env::awaitable<bool> judge_quarantine();
  void remember(repair_view view);
  std::set<partition> awaited(const repair_view& view) const;
  bool would_keep(const repair_task& task, const catalogue_segment& piece) const;
  // False where retention would throw away again all that is wanted.
  bool has_room_for(const repair_task& task) const;
  env::awaitable<void> mend(repair_task task);
  env::awaitable<outcome> take(partition where, const repair_copy& from,
                               const catalogue_segment& piece, progress& done);
  env::awaitable<result<std::uint64_t>> fetch(partition where, const repair_copy& from,
                                              const catalogue_segment& piece);
  void note_refusal(const repair_copy& from, const catalogue_segment& piece, const error& why);
  void note_fetched(const hash128& hash);
  void forget_let_go(const repair_task& task);
  bool still_here(const partition& where, const repair_copy& from,
                  const catalogue_segment& piece) const;
  bool pauses(const repair_copy& from, const catalogue_segment& piece) const;

  env::environment env_;
  store_options options_;
  store_log& log_;
  const holders& stores_;
  roster_keeper& roster_;
  membership& members_;
  known_gaps& gaps_;
  const disk_watch& disk_;
  piece_copier copier_;
  api::catalogue_client client_;
  pace pace_;
  std::map<std::string, store_catalogue> old_;     // of the pass before
  std::map<std::string, store_catalogue> absent_;  // of stores that count and are away
  out_of_reach out_of_reach_;
  copy_proof proof_;
  env::event woken_;
  // When this process began: nothing that it held then was the only copy.
  bool was_proved_ = roster_.self().proved > 1;
  // What lies in quarantine. Before, nothing is announced: the next process would take for compared
  // what may have been the only copy, and others would miss a store no more that has what it held.
  bool judged_ = false;
  bool said_damaged_ = false;
  std::optional<boot_time> full_since_;
  bool hurry_ = true;             // copies are missing, or may be
  std::set<std::string> silent_;  // stores that did not say what they hold
  std::set<hash128> fetched_;
  std::deque<hash128> fetched_order_;  // oldest first
  std::map<std::pair<std::string, hash128>, boot_time> refused_;
  repair_plan plan_;                                     // the last one
  std::map<partition, known_gaps::ranges> recent_gaps_;  // of the pass before
  std::set<partition> lacking_;
  std::set<cluster::store_life> away_;         // The stores that were down at the last change.
  boot_time returned_at_ = env_.clock.boot();  // When this store started or another returned.
  bool pass_due_ = false;                      // True if a store has returned since the last pass.
  bool lacks_replicas_ = false;  // The finding of the last pass in which all stores responded.
  gauge under_replicated_;
  counter segments_;
  counter bytes_;
  counter failures_;
};

}  // namespace oklog::node
