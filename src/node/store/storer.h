// The store's half of a node: its log and the loops around it.
//
// Loop thread only.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "node/disk/disk_watch.h"
#include "node/store/holders.h"
#include "node/store/ingester_watch.h"
#include "node/store/size_limit.h"
#include "node/turns.h"
#include "oklog/api/replica_api.h"
#include "oklog/env/env.h"
#include "oklog/env/event.h"
#include "oklog/env/task_group.h"
#include "oklog/node/config.h"
#include "oklog/store/store_log.h"

namespace oklog::node {

class erasure_source;

class storer final : public space_reclaimer {
 public:
  storer(env::environment env, const store_options& options, metrics_registry& registry,
         membership& members, const disk_watch& disk);
  ~storer() override;

  // Before open(). `source` outlives it.
  void use_erasures(erasure_source& source) { erasures_ = &source; }
  env::awaitable<result<>> open();
  // Starts the loops but the roster's; consumes from every ingester in service. `own`: where this
  // node's own answers ("host:port" of its API); empty: it has none.
  void start(env::task_group& tasks, std::string own);
  // Finishes what is in hand and takes everything that its own ingester has, at once; returns when
  // nothing is left or at `until`.
  env::awaitable<void> drain(boot_time until);
  // Lets the other nodes' ingesters acknowledge old records without waiting for this store, which
  // is stopping (rule K27).
  env::awaitable<void> release_ingesters();

  // Awaited before each merge of what ingesters had.
  void on_merge(std::function<env::awaitable<void>()> prepare) { on_merge_ = std::move(prepare); }

  // Writes the list of segments if it is due, and deletes those that were rewritten.
  env::awaitable<void> list_segments(bool last);

  // These methods free the trash that the size limit produced.
  std::uint64_t reclaimable_bytes() const override { return log_->freeable_bytes(); }
  env::awaitable<bool> reclaim(std::uint64_t bytes) override;

  // Returns how much longer than -store.segment-target-age this store has held a queued segment.
  duration merge_delay() const;

  store_log& log() { return *log_; }
  const store_metrics& metrics() const { return metrics_; }
  const holders& stores() const { return *holders_; }
  roster_keeper& roster() { return *roster_; }
  const store_options& options() const { return options_; }

 private:
  env::awaitable<void> consume_loop();
  env::awaitable<void> compact_loop();
  env::awaitable<duration> compact_once();  // returns the pause after it
  // False: there are other stores, and none has told its time yet.
  bool hear_clocks();
  env::awaitable<void> retention_loop();
  env::awaitable<void> retain();
  env::awaitable<bool> tell_floors();

  // The consumer's outputs, carried out; each feeds its answer back.
  env::awaitable<void> carry_out(consumer::output what);
  env::awaitable<void> claim_next();
  env::awaitable<bool> claim_at(std::string ingester);
  api::ingest_client& client_of(const std::string& ingester);
  // Whether it may be worth a wait.
  void note_answer(const std::string& ingester, const error& why);
  env::awaitable<void> fetch(claim what);
  env::awaitable<void> merge(std::vector<claim> claims);
  env::awaitable<result<std::vector<counted_write>>> begin_write(const store_placement& where,
                                                                 const std::vector<claim>& claims);
  env::awaitable<result<>> note_left_out(const consumed& done);
  bool has_heard_erasures();
  void replicate(const std::string& piece, const std::string& store);
  duration offer_timeout(std::uint64_t bytes) const;
  env::awaitable<void> offer(std::string piece, std::string store, std::shared_ptr<turns> slots);
  env::awaitable<result<>> offer_while_in_service(std::string api, std::string store,
                                                  api::piece_offer what);
  env::awaitable<result<>> offer_until_taken(std::string api, std::string store,
                                             api::piece_offer what);
  env::awaitable<void> discard_staged();
  env::awaitable<void> commit(claim what, hash128 hash, std::vector<std::string> stores);
  env::awaitable<void> fail_back(claim what);
  env::awaitable<void> renew_loop();
  void feed(const consumer::input& in);

  env::environment env_;
  store_options options_;
  size_limit size_limit_{env_, options_.log};
  store_metrics metrics_;
  std::unique_ptr<store_log> log_;
  metrics_registry& registry_;
  membership& members_;
  const disk_watch& disk_;
  std::unique_ptr<roster_keeper> roster_;  // once open
  std::unique_ptr<holders> holders_;       // once open
  std::unique_ptr<ingester_watch> watch_;  // once started
  env::task_group* tasks_ = nullptr;
  erasure_source* erasures_ = nullptr;
  std::optional<boot_time> hearing_until_;  // copies wait for the erasures of other nodes
  std::function<env::awaitable<void>()> on_merge_;

  consumer consumer_;
  // By address; those that are not known any more are dropped while nothing is claimed.
  std::map<std::string, api::ingest_client> clients_;
  std::set<std::string> silent_;       // did not answer since the last merge: not waited for again
  std::map<claim, boot_time> leased_;  // claims in hand, since when
  std::map<claim, std::string> fetched_;    // bytes of claims to be merged
  std::uint64_t fetched_raw_ = 0;           // of text, for the next merge
  boot_time busy_until_{};                  // merges are full: compaction can wait
  std::set<claim> damaged_;                 // merged without some of their blocks (rule K10)
  std::vector<std::string> merged_pieces_;  // of the last merge
  // Limits the concurrent offers to each store. Every round has its own limits, so that offers that
  // are left over from a failed round cannot delay the next one.
  std::map<std::string, std::shared_ptr<turns>> offer_slots_;
  unsigned offer_timeouts_ = 0;  // The number of rounds that timed out since the last quick offer.
  counter replicated_segments_;
  counter replicated_bytes_;
  std::vector<consumer::output> to_do_;
  boot_time wake_at_{};
  env::event news_;
  turns retention_jobs_{env_.loop, 1};
  env::event retention_wanted_{env_.loop};
  boot_time retained_at_{};                // When the last retention pass ended.
  std::optional<boot_time> untold_since_;  // another store has not taken the floors
  bool stopping_ = false;
  bool emptied_ = false;
};

}  // namespace oklog::node
