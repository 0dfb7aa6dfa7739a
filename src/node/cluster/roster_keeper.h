// The roster of a store: what it knows of who counts (cluster/roster.h), on its disk, exchanged
// with the other stores. Everything that is told to others, or acted on, is on disk first.
//
// Loop thread only.
#pragma once

#include <climits>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "node/cluster/exchanged_file.h"
#include "node/cluster/membership.h"
#include "node/cluster/peer_clocks.h"
#include "oklog/api/roster_api.h"
#include "oklog/base/metrics.h"
#include "oklog/env/env.h"
#include "oklog/env/event.h"
#include "oklog/env/task_group.h"
#include "oklog/segment/directory.h"

namespace oklog::node {

// A piece is being written, of so many copies, while this lives: what a store says of its copies
// must not be more (rule K15).
class counted_write {
 public:
  counted_write(std::multiset<unsigned>& all, unsigned copies)
      : all_(&all), place_(all.insert(copies)) {}
  counted_write(counted_write&& o) noexcept
      : all_(std::exchange(o.all_, nullptr)), place_(o.place_) {}
  counted_write& operator=(counted_write&&) = delete;
  ~counted_write() {
    if (all_ != nullptr) all_->erase(place_);
  }

 private:
  std::multiset<unsigned>* all_;
  std::multiset<unsigned>::iterator place_;
};

inline constexpr const char* roster_name = "roster.json";

class roster_keeper final : public api::roster_service, private exchange_protocol {
 public:
  struct options {
    std::string dir;  // the store's
    ulid own;
    std::uint64_t starts = 0;  // of that directory
    bool damaged = false;      // files of unknown content lie in the way (K20)
    duration absence{};        // after so long a store is held for gone
    // Fills in what retention keeps and has removed: retain_ms, floor, removed.
    std::function<void(cluster::store_entry&)> describe_retention;
  };
  // `members` outlives it.
  roster_keeper(env::environment env, membership& members, options o, metrics_registry& registry);

  ulid store() const override { return options_.own; }
  // Reads what is on disk, and puts this store in. Error: the file is damaged, or io.
  env::awaitable<result<>> open();
  // After open(), and before begin().
  void open_site(std::string site);
  // The directory of this node's ingester, which outlives this; nullptr: it has none. Where it is
  // not the one that the node had, what waited there is missed from here on.
  env::awaitable<void> open_queue(data_directory* dir);
  // Whether written() says which directory that is, and so what is missed for it.
  bool queue_told() const;
  // Once this node is a member, before its ingester takes anything: where that will lie is on disk
  // after it, unless the disk has refused it for some seconds, which is logged; run() tries on.
  env::awaitable<void> begin();
  // This node's ingester has handed everything over, and takes no more: nothing is missed where it
  // comes back with another directory.
  env::awaitable<void> note_empty_queue();
  // What an answer for that time may lack because this process came with another directory than its
  // node had; empty: nothing.
  std::string lost_queue(std::uint64_t from_ms, std::uint64_t to_ms) const;
  // Exchanges with others and follows the membership, until its task is stopped.
  env::awaitable<void> run();

  // As it is on disk.
  const cluster::roster& roster() const { return kept_; }
  const cluster::store_entry& self() const { return *kept_.store(options_.own); }
  // Goes up with each change.
  // Returns the path of a damaged roster that no other store has replaced yet, or "".
  std::string damaged_file() const;
  std::uint64_t version() const { return file_.version(); }

  // What that ingester has said, when it was asked at `asked`. One that may hold older records than
  // before is taken down at once: it waits for that (rule K27).
  env::awaitable<void> note_low_water(ulid ingester, cluster::low_water low, boot_time asked);
  // Permanently stops relying on low-water marks, and returns the API addresses of the other
  // ingesters that therefore do not have to wait for this store (rule K27).
  env::awaitable<std::vector<std::string>> withdraw_marks();
  // A piece of so many copies is about to be written here. Success: where this store has proved
  // more, that is taken back, on disk. What is returned lives until the piece is in the catalogue.
  env::awaitable<result<counted_write>> begin_write(unsigned copies);
  // The same for a piece whose copies all lie in this site (rule K38). A proof by site is
  // withdrawn; if another site can be told at once, it is `none` afterwards.
  env::awaitable<result<counted_write>> begin_write_in_one_site();
  // On whom no proof of copies may rest.
  std::vector<cluster::store_life> lost() const { return kept_.lost(options_.own); }
  // Whether all other stores that count have proved, since this process found damage at its start,
  // that what they hold is on two stores or more (K20).
  bool proved_since_damage() const;
  // The catalogue of this moment is what the next announcement speaks of.
  void begin_pass();
  // All that was in that catalogue was found on `copies` stores that are not lost; `knew` were
  // (lost()), and `saw` were known (roster::damaged_starts()), when the pass was begun. What was
  // written since then may have fewer, and lowers that. `spread`: it was found in another site.
  // Success: on disk.
  env::awaitable<result<>> announce_pass(unsigned copies, std::vector<cluster::store_life> knew,
                                         std::map<ulid, std::uint64_t> saw, bool spread = false);
  // By hand: whether this store takes nothing new, and lets go of what it holds. Success: on disk.
  env::awaitable<result<>> set_draining(bool on);
  // Call this before the node leaves the cluster. The other stores give up a drained store as soon
  // as it has left, and it must not respond by beginning a new epoch, or it could not retire.
  void begin_leaving() { leaving_ = true; }
  // Retires this store and tells the other stores, so that queries do not miss it (rule K15). The
  // store must be drained, and run() and all other tasks that could add data must have ended.
  // Succeeds if at least one other store has saved the retirement.
  env::awaitable<result<>> retire_self();
  // Whether its disk has no room for what it does not hold. Success: on disk.
  env::awaitable<result<>> set_full(bool on);
  // Whether this store wants columns. The first is called before begin(), and writes nothing. If
  // the second cannot write, that is logged, and run() tries again.
  void open_columns(cluster::column_choice columns, cluster::column_choice templates) {
    columns_ = columns;
    templates_ = templates;
  }
  env::awaitable<void> set_columns(cluster::column_choice columns,
                                   cluster::column_choice templates);
  // Success: the store's floors of this moment are on disk.
  env::awaitable<result<>> write_floors();
  // Sends the roster to every other store in service. Error: one of them did not take it.
  env::awaitable<result<>> tell_all();
  // By hand: that store will not come back, and is not waited for before its copies are made anew.
  // Success: on disk. Errors: not_found, io.
  env::awaitable<result<>> hold_for_gone(ulid id);
  // By hand: what only it held is given up. Error: not_found, io.
  env::awaitable<result<>> give_up(ulid id);

  peer_clocks& clocks() { return clocks_; }
  // How far ours is from theirs, for what is thrown away by it: nothing while other stores count
  // and none was heard, for a day at most.
  std::optional<duration> sure_clock_offset() const;

  // As others may read it.
  result<api::written_roster> written() const override;
  result<api::written_roster> on_disk() const;
  env::awaitable<result<api::written_roster>> exchange(cluster::roster theirs) override;

  // Why nobody may count on what this store holds: others remember more of it than it does (rule
  // K16). Empty otherwise, also in the moments after a start in which they were not asked yet.
  std::string doubt() const;
  // Where doubt(): whether the same holds for the directory of this node's ingester.
  bool queue_restored() const { return queue_restored_; }
  // Called once, when others remember of this very directory what it does not: it was restored from
  // a copy (rule K16). Nothing is exchanged any more.
  void on_restored(std::function<void()> fn) { on_restored_ = std::move(fn); }

 private:
  using change_fn = std::function<bool(cluster::roster&)>;
  // Applies `fn` to a copy and writes that. True where it changed something. One at a time.
  env::awaitable<result<bool>> change(change_fn fn);
  env::awaitable<void> keep(change_fn fn);  // an error is logged
  bool others_have_all(const cluster::roster& r, const ulid& id) const;
  std::uint64_t now_ms() const { return static_cast<std::uint64_t>(unix_ms(env_.clock.now())); }
  env::awaitable<result<>> change_self(std::function<void(cluster::store_entry&)> fn);
  bool is_other_store(const cluster::member& m) const;
  std::vector<cluster::member> other_stores() const;
  env::awaitable<result<bool>> pull(ulid peer, std::string api) override;
  env::awaitable<result<>> push(ulid peer, std::string api) override;
  void report_failure(const ulid& peer, const std::string& api, const error& why) override;
  env::awaitable<void> take(ulid store, std::uint64_t epoch, api::roster_client::answer got);
  env::awaitable<result<>> tell(ulid peer, std::string api);
  env::awaitable<result<bool>> tell_retirement(cluster::member store);
  env::awaitable<void> tell_another_site();
  void publish_sites();
  bool settled() const;
  std::optional<duration> fixed_pause() const;
  void look_at_clock();
  bool reject_future_cutoffs(cluster::roster& r);  // Returns true if there were any.
  env::awaitable<void> check_damage();

  // What the membership and the other stores change in the roster.
  bool take_news(cluster::roster& r);
  bool look_at_self(cluster::roster& r);
  void look_at_gone(const cluster::roster& r, cluster::store_entry& own) const;
  void look_at_stores(const cluster::roster& r);
  bool knows_all_in_service(const cluster::roster& r) const;
  bool nobody_listens() const;
  bool knows_all(const cluster::roster& r) const;
  std::set<ulid> away() const;
  bool takes_part(const cluster::member& m) const;
  bool look_at_ingesters(cluster::roster& r) const;
  bool look_for_forgotten(cluster::roster& r) const;
  void look_for_own(const cluster::roster& theirs);
  bool restored_by(const cluster::store_entry& us) const;
  void count_change(cluster::store_entry& self) const;

  // The directory of this node's own ingester.
  std::uint64_t starts_known_of(const ulid& queue) const;
  bool lives_elsewhere(const ulid& queue) const;
  env::awaitable<void> part_with_twin();
  env::awaitable<void> part_with_copy(data_directory& copy);
  bool look_at_queue(cluster::roster& r) const;
  bool miss_queue(cluster::roster& r, const cluster::store_entry& own) const;
  bool find_queue(cluster::roster& r, const ulid& missed) const;

  env::environment env_;
  membership& members_;
  options options_;
  boot_time since_;         // this process knows
  boot_time clocks_heard_;  // when another store last said what time it is
  api::roster_client client_;
  cluster::roster kept_;
  // kept_, as it is on disk. Nothing while our entry is not: before that nobody is told of us.
  std::optional<api::written_roster> on_disk_;
  bool failing_ = false;  // the last write failed, and that was logged
  exchanged_file file_;   // a peer is confirmed once it has our entry, of this epoch, on disk
  std::map<ulid, boot_time> absent_;
  static constexpr unsigned no_write = UINT_MAX;
  std::multiset<unsigned> copies_written_;  // of the pieces that are being written
  unsigned least_since_pass_ = no_write;    // copies of what may not be in its catalogue
  // Of our entry, as it was on disk when this process began; nothing where it was not.
  using age = std::pair<std::uint64_t, std::uint64_t>;  // epoch, revision
  std::optional<age> opened_;
  std::uint64_t first_revision_ = 1;     // that this process may give it
  std::uint64_t damaged_start_ = 0;      // this one, where it found damage; never one that was told
  data_directory* queue_dir_ = nullptr;  // of this node's ingester
  ulid queue_;                           // its id; 0: it has none
  std::uint64_t queue_starts_ = 0;       // its starts, as far as they were written down there
  ulid lost_queue_;                      // that this process came without; 0: there was none
  bool queue_empty_ = false;             // for good
  boot_time changed_;                    // it last
  // What others remember of us, where it is newer than what we do.
  std::uint64_t remembered_epoch_ = 0;
  std::uint64_t remembered_revision_ = 0;
  cluster::column_choice columns_ = cluster::column_choice::none;
  cluster::column_choice templates_ = cluster::column_choice::none;
  peer_clocks clocks_;
  duration clock_lead_{};  // The most that another store's clock has been ahead of this one's.
  bool future_cutoff_logged_ = false;
  bool file_damaged_ = false;
  bool restored_ = false;
  bool queue_restored_ = false;
  bool leaving_ = false;
  std::function<void()> on_restored_;
  gauge admitted_;
  gauge counted_;
  gauge gone_;
  clock_report clock_report_;
  gauge proved_;
  std::string site_;
  std::multiset<unsigned> one_site_writes_;  // that are under way
  bool one_site_since_pass_ = false;
};

}  // namespace oklog::node
