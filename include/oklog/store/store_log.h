// The store's table of live segments, and the one door to its directory.
//
// The loop thread owns it. Blocking work is a job: begin_x() on the loop, job.run() on the pool,
// end_x() on the loop; jobs hold values and shared immutable segments only. open() alone blocks, at
// start-up. Every segment keeps its file open, so readers go on after it was compacted or expired.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "oklog/base/log.h"
#include "oklog/env/clock.h"
#include "oklog/env/fs.h"
#include "oklog/segment/directory.h"
#include "oklog/store/bucket_copies.h"
#include "oklog/store/catalogue.h"
#include "oklog/store/compact.h"
#include "oklog/store/consume.h"
#include "oklog/store/damage.h"
#include "oklog/store/metrics.h"
#include "oklog/store/receive.h"
#include "oklog/store/release.h"
#include "oklog/store/removal_plan.h"
#include "oklog/store/retention.h"
#include "oklog/store/segment_list.h"
#include "oklog/store/size_ledger.h"
#include "oklog/store/size_trash.h"

namespace oklog {

struct catalogue_day;
class erasure_checks;
class file_restore_job;
class rewrite_job;

struct store_config {
  std::string path = "data/store";
  compact_config compact;
  retention_config retention;
  std::size_t cache_bytes = 0;  // of decoded blocks, for the next search; 0: none are kept
  erasures_ptr erasures = {};   // in force while it opens; may be null
};

// What a query reads. Its segments keep their files alive.
struct store_snapshot {
  std::vector<segment_ptr> segments;  // that meet the range
  std::size_t quarantined = 0;        // files of unknown range: every answer is partial then (K20)

  // All their blocks that meet the range.
  std::vector<block_ref> blocks(const ulid& min, const ulid& max) const;
  // Of these partitions alone; they ascend.
  store_snapshot only(const std::vector<partition>& which) const;
};

struct store_totals {
  std::uint64_t partitions = 0;
  std::uint64_t records = 0;  // equal ones that are not merged yet count twice
  std::uint64_t oldest_window = 0;
  std::uint64_t newest_window = 0;
  std::uint64_t trash_bytes = 0;
};

class store_log {
 public:
  // Opens the directory (kind store; `new_id` where it is new) and reads every footer (K20).
  // Our own .active files are left-overs of writes that nobody was told of: removed. A file of our
  // name that fails its checks goes to quarantine. Everything else is left and counted.
  static result<std::unique_ptr<store_log>> open(env::filesystem& fs, const env::clock& clock,
                                                 store_config config, const std::string& new_id,
                                                 store_metrics& metrics, logger& log);

  const std::string& store_id() const { return directory_->id(); }
  std::uint64_t starts() const { return directory_->starts(); }
  // Blocks. For the next opening.
  result<> change_id(const std::string& id) { return directory_->change_id(id); }
  bool start_counted() const { return directory_->start_counted(); }
  store_snapshot snapshot(const ulid& min, const ulid& max) const;
  std::size_t segments() const { return live_.size(); }
  std::uint64_t bytes() const { return bytes_; }
  std::uint64_t trash_bytes() const;
  // Returns the size of the part of the trash that begin_freeing() may delete.
  std::uint64_t freeable_bytes() const { return size_trash_.bytes(trash_); }
  store_totals totals() const;
  // In quarantine/, and live files that could not be read at start-up; not those that were compared
  // with what others hold.
  std::size_t quarantined() const { return quarantined_ + unreadable_; }
  // Of these, live files that could not be read at start-up.
  std::size_t unreadable() const { return unreadable_; }
  // Segments that it had, and whose files were gone at some start. Nobody has shown since that
  // their records are elsewhere.
  const std::vector<listed_segment>& missing() const { return missing_; }
  // Answers may lack something that it held, and nobody knows yet whether others have it (K20).
  bool lacks_something() const { return quarantined() > 0 || !missing_.empty(); }
  // Returns true if a job may be deleting or renaming files of that partition's live segments.
  bool may_move_files_of(const partition& where) const {
    return compacting_ == where || rewriting_ == where || retiring_.contains(where) ||
           marked_.contains(where) || mending_;
  }
  // Null: none are kept.
  const std::shared_ptr<text_cache>& cache() const { return cache_; }
  // All live segments, by name: by window, then shard.
  std::vector<segment_ptr> live() const;

  // Whether merges that begin from now on keep structured lines as columns. If not, they turn
  // columns back into text. REQUIRES, for true: directory().columns_in_force().
  void write_columns(bool on);
  bool writes_columns() const { return writes_columns_; }
  // Sets whether merges that write columns also store free text as templates.
  void write_templates(bool on);
  bool writes_templates() const { return writes_templates_; }
  // Whether merges that make columns may also sort by service (L3). The first that does raises the
  // directory's format. If not, they turn such files back. REQUIRES, for true: all members read
  // them.
  void write_by_service(bool on) { writes_by_service_ = on; }
  // Somebody asks for patterns here, so merges keep the shapes of their lines from now on.
  void keep_shapes() { config_.compact.keep_shapes = true; }

  // The erasures in force, and what each file holds of them (erasure_checks.h). Every job below
  // leaves out the records that are listed when it begins (rule E6).
  erasure_checks& erasures() { return *erasures_; }
  const erasure_checks& erasures() const { return *erasures_; }
  // Writes a live segment again without its listed records (segment_rewrite.h). One at a time.
  // Errors: not_found (it holds none), busy (another job has its partition), corruption.
  result<rewrite_job> begin_rewrite(const std::string& name);
  // Success: the new file is live. The old one is deleted by the next segment_list_job (rule E9).
  result<> end_rewrite(rewrite_job job);
  // Restores a live segment's deleted file (file_restore_job.h). Fails with `busy` if a rewrite is
  // running, or if another job is changing the segment's partition.
  result<file_restore_job> begin_restore(const segment_ptr& deleted);
  result<> end_restore(const file_restore_job& job);

  // Decides the shards of what is consumed from now on (rule L9). Null: the ingesters' stamps do.
  void set_slices(std::shared_ptr<const slice_plan> plan) { slices_ = std::move(plan); }
  // Any number at once. REQUIRES: inputs of one shard. Without a placement all is ours alone.
  // `in_a_hurry`: much is waiting, so making columns is left to compaction.
  consume_job begin_consume(std::vector<consume_input> inputs);
  consume_job begin_consume(std::vector<consume_input> inputs, store_placement placement,
                            bool in_a_hurry = false);
  // Success: the pieces that are ours are on disk and in the table; the others are staged.
  result<consumed> end_consume(consume_job job);

  // A live or staged segment of that name, for those who copy it; nullptr where there is none.
  segment_ptr find(const std::string& name) const;
  // Staged pieces of these names are needed no more. run() on the pool, nothing to end.
  discard_job begin_discard(const std::vector<std::string>& names);

  // What it holds of the windows from `from` to `to`, both included.
  store_catalogue catalogue(std::uint64_t from = 0, std::uint64_t to = ~0ULL) const;
  // Returns the same partitions by day (catalogue_days.h). Whole days are cached until they change.
  std::vector<std::shared_ptr<const catalogue_day>> catalogue_by_day(std::uint64_t from,
                                                                     std::uint64_t to) const;
  // Without segments if all its records are listed: the catalogue does not have it then.
  std::optional<catalogue_partition> describe(const partition& where) const;
  data_directory& directory() { return *directory_; }

  // The rules in force. Until the first call all topics are kept for retention_config::retain.
  void set_keep_rules(keep_rules rules);
  const keep_rules& rules() const { return rules_; }
  // From now on, what belongs in the bucket leaves the disk only once it is there (rule B3).
  // `copies` lives until the next call; null: there is no bucket. `keep` is the time in the bucket
  // until set_keep_rules() is called.
  void set_bucket(const bucket_copies* copies, duration keep = {});
  bool has_bucket() const { return bucket_ != nullptr; }
  // Whether that partition, of any store, belongs in this one's bucket and is not there (rule B4).
  bool awaits_bucket(const catalogue_partition& p) const;
  // Whether the bucket has this store's partition so surely that it may leave the disk (rule B3).
  bool safe_in_bucket(const catalogue_partition& p) const;

  // What retention has removed. That stays gone, whatever the clock says later.
  const removal_floors& removed() const { return removed_; }
  // True for good once there were rules for topics, or a bucket. The names in the trash cannot tell
  // what was removed then, so floors are written down before anything goes.
  bool floors_come_first() const { return floors_first_; }
  // What was written down then, before the store was opened.
  void restore_floors(removal_floors written);
  // What of that went before its time, because of the limit on size.
  const size_ledger& sizes() const { return sizes_; }
  void restore_cuts(size_cuts written) { sizes_.restore(std::move(written)); }
  // Replaces retention_config::retain_bytes.
  void set_size_limit(std::uint64_t bytes);
  // These topics may be gone for good below that window.
  void remember_removed(std::uint64_t below, const topic_set& topics = {});
  // What is older is not to be copied here, unless it awaits the bucket (K12).
  topic_floors floors() const;
  std::uint64_t floor() const { return floors().lowest(); }
  // Below these nothing is promised, neither here nor in the bucket.
  topic_floors promised() const;
  // Whether retention would leave that partition with so much more in it.
  bool has_room_for(const partition& where, const topic_set& topics, std::uint64_t bytes) const;

  // Whether a live segment is that piece (K9), as far as is known without damage.
  bool has_piece(const partition& where, const hash128& hash) const;
  // Any number at once.
  receive_job begin_receive(const partition& where);
  // REQUIRES: finish() succeeded. The piece is in the table, unless all its records are listed.
  void end_receive(receive_job job);

  // Some of a live segment cannot be read: it stays, is left out of compaction, and its partition
  // says so in the catalogue. True where that is news; logged and counted then.
  bool note_damage(const std::string& name, const std::string& why);
  // The same of each segment that a reader could not read in full since the last call: a query, a
  // copy, a merge. Costs nothing where there is none.
  void look_at_doubts();
  // Writes down for the next start which are damaged. Nothing where it is written, or another
  // damage_job is under way.
  std::optional<damage_job> begin_note_damaged();
  // It was read again, whole: the disk had a bad day.
  void note_sound(const std::string& name);
  std::vector<segment_ptr> damaged() const;
  // REQUIRES: it is one of them.
  const std::string& why_damaged(const segment_ptr& s) const { return damaged_.at(s->name); }
  // A damaged segment, or its readable blocks, is written anew beside itself. One at once; nothing
  // where it is not live or not damaged, or retention is taking it.
  std::optional<anew_job> begin_anew(const std::string& name, rebuild what);
  // The same for a sound segment, which gets the labels that the damaged one knows (rule K28).
  std::optional<anew_job> begin_relabel(const std::string& name, segment_ptr damaged);
  // Success: what was wanted is in a sound live segment. Error: corruption, where blocks are bad;
  // io; no_space. Nothing has changed then.
  result<> end_anew(anew_job job);
  // The live segments of a partition, by name.
  std::vector<segment_ptr> members(const partition& where) const;
  // Those of them that are not known to be damaged.
  std::vector<segment_ptr> sound_members(const partition& where) const;
  // A damaged segment goes to quarantine/. REQUIRES: every record of it is in sound live segments.
  // Nothing while another damage_job is under way, or where it is not live or not damaged.
  std::optional<damage_job> begin_set_aside(const std::string& name);
  // REQUIRES: what lies there was on two stores or more before, and since the store was opened all
  // others that count have proved that what they hold is (K20). Nothing where there is nothing to
  // note, or another is under way.
  std::optional<damage_job> begin_quarantine_compared();
  // What lies there now may have been the only copy: never to be taken for compared. Nothing while
  // another damage_job is under way.
  std::optional<damage_job> begin_quarantine_lost();
  result<> end_damage(damage_job job);

  // The list by which the next start sees what is gone (segment_list.h). One at once; nothing where
  // the one on disk is right, or, unless it is the `last`, was written a moment ago. The job then
  // deletes the files that were replaced for an erasure.
  std::optional<segment_list_job> begin_list(bool last = false);
  void end_list(segment_list_job job);

  // What it is letting go of (release.h).
  const std::set<partition>& marked() const { return marked_; }
  // Nothing where it is so already, or another one is under way.
  std::optional<mark_job> begin_mark(const partition& where, bool on);
  // Success: it stands on disk.
  result<> end_mark(mark_job job);
  // Nothing where one of them is not live any more, not marked, or damaged.
  std::optional<retention_job> begin_release(const std::vector<std::string>& names);
  // False where some could not be moved: they stay live.
  bool end_release(retention_job job);

  // Empty where no partition wants work. One at once. Ask every second or so, and again right away
  // after one that did something. `busy`: partitions that are written to can wait (compact.h).
  std::optional<compact_job> begin_compact(bool busy = false, std::uint64_t room = ~0ULL);
  // The kind says whether anything was done.
  result<compacted> end_compact(compact_job job);

  // Other stores' clocks less ours: nothing counts as old that is not old by both (R8). Nothing:
  // there are others, and none was heard yet; then nothing is old. 0 where it was never said.
  void set_clock_offset(std::optional<duration> offset) { clock_offset_ = offset; }
  // The clock by which things are too old; the beginning of time while it is not to be trusted, or
  // retention is held.
  wall_time old_by() const;
  // While held, nothing is removed or left unstored: the rules may not be known yet.
  void hold_retention(bool on) { held_ = on; }
  // While expiry is paused, nothing is too old, but the size limit still applies.
  void pause_expiry(bool on) { expiry_paused_ = on; }
  bool retention_held() const { return held_ || expiry_paused_; }
  // The first step of a pass. It notes what the limit on size is about to cut and, if
  // floors_come_first(), raises the floors for what is to go. If it returns true, removed() must be
  // written down and told before begin_retention() (rule B4).
  bool raise_floors();
  // One at once; a pass every minute or so, and one before the end where clock_jumped(). Without
  // `floors_told` it only purges.
  retention_job begin_retention(bool floors_told = true);
  struct retained {
    std::size_t trashed = 0;
    std::size_t purged = 0;
    bool frozen = false;
    std::vector<error> errors;
  };
  retained end_retention(retention_job job);
  // Returns a job that deletes about `bytes` of the trash that the size limit produced, oldest
  // first, or nullopt if none can be deleted now. It must not run at the same time as a retention
  // pass, and is also ended with end_retention(). If `floors_saved` is false, the files of the most
  // recent hour are kept, because only their names record the retention cutoff (rule K12).
  std::optional<retention_job> begin_freeing(std::uint64_t bytes, bool floors_saved);
  struct freed_trash {
    std::uint64_t bytes = 0;
    wall_time last{};
  };
  // Returns how much such jobs have deleted since the store was opened, and when they last did.
  const freed_trash& freed() const { return freed_; }
  // Grows whenever a file has gone to the trash or to quarantine.
  std::uint64_t files_put_away() const { return put_away_; }
  // While a file of the trash is written again (rule E10), nothing is purged. False: not now.
  bool begin_sweep();
  // `bytes`: its size now; 0 if it was deleted.
  void end_sweep(const std::string& name, std::uint64_t bytes);
  // Whether the wall clock has jumped since the last pass.
  bool clock_jumped() const { return watch_.jumped(clock_->now(), clock_->boot()); }
  // For how much longer retention stands still; 0: it does not.
  duration frozen_for() const;

 private:
  std::optional<anew_job> begin_copy(const std::string& name, rebuild what);

  struct partition_state {
    boot_time changed;           // when a segment came in
    std::uint64_t revision = 0;  // counts arrivals
    bool planned = false;        // nothing to do until there is news ...
    bool settled = false;        // ... nor at rest
    boot_time not_before;        // after a failure
    std::map<std::string, segment_ptr> members;
    merge_numbers merged;  // of those of them that came of a merge at rest
  };

  store_log(env::filesystem& fs, const env::clock& clock, store_config config,
            store_metrics& metrics, logger& log);
  result<> load();
  result<> load_file(const std::string& name);
  void remember_damaged();
  void find_gone(const std::vector<env::dir_entry>& entries);
  bool put_aside(const std::string& name, const error& why);
  result<std::string> bring_back(const std::string& name);
  void replace(const compacted& done, bool at_rest, const erased_ptr& listed);
  void end_deleting(const segment_list_job& job);
  void insert(segment_ptr segment);
  void erase(const std::string& name);
  void take_count(const result<quarantine_count>& counted);
  void show();
  bool at_rest(const partition& where, const partition_state& state) const;
  std::uint64_t drafts_below() const;
  void distrust_clock();
  void doubt_clock();
  void note_freeze(retention_job& job) const;
  removal_terms terms() const;
  topic_set topics_of(const partition_state& state) const;
  std::vector<held_partition> held_partitions() const;
  removal_plan plan_retention(const removal_terms& now) const;
  void note_size_cuts(const removal_plan& plan);
  void add_trash(retention_job& job, const partition& where, const std::string& suffix,
                 const removal_terms& now);
  void add_purges(retention_job& job, std::vector<std::string> names);
  void note_purged(const retention_job& job);
  void load_size_trash();
  void note_too_old(const consumed& done);
  ulid unique();
  std::shared_ptr<column_maker> lend(std::shared_ptr<column_maker>& idle);
  void release_idle_encoders();
  void take_back(std::shared_ptr<column_maker> maker, std::shared_ptr<column_maker>& idle);

  env::filesystem* fs_;
  const env::clock* clock_;
  store_config config_;
  store_metrics* metrics_;
  logger* log_;
  std::unique_ptr<data_directory> directory_;
  std::shared_ptr<erasure_checks> erasures_;
  std::map<std::string, segment_ptr> live_;
  std::map<std::string, segment_ptr> staged_;   // pieces for others
  std::map<std::string, std::uint64_t> trash_;  // name -> bytes
  std::map<partition, partition_state> partitions_;
  mutable std::map<std::uint64_t, std::shared_ptr<const catalogue_day>> days_;
  mutable erased_ptr days_listed_;  // The digests in `days_` exclude these erased records.
  std::map<std::string, std::string> damaged_;  // name -> why; all are live
  std::set<std::string> noted_damaged_;         // on disk
  boot_time note_again_{};                      // not before
  std::shared_ptr<std::atomic<bool>> doubts_ = std::make_shared<std::atomic<bool>>(false);
  std::shared_ptr<index_cache> indexes_ = std::make_shared<index_cache>();
  std::shared_ptr<text_cache> cache_;
  std::vector<listed_segment> missing_;
  std::vector<listed_segment> unnoted_;  // of these, what could not be written down yet
  std::uint64_t change_ = 0;             // counts those of live_
  std::uint64_t listed_ = 0;        // the change up to which the list on disk goes; 0: it is old
  std::uint64_t last_trashed_ = 0;  // the change that last moved something to the trash
  bool listing_ = false;            // a segment_list_job is under way
  boot_time list_again_{};          // not before
  std::set<partition> marked_;
  boot_time delete_again_{};  // what was replaced for an erasure: not before
  std::optional<partition> rewriting_;
  std::optional<partition> compacting_;
  std::uint64_t compacting_revision_ = 0;
  std::uint64_t merges_ = 0;  // at rest
  bool merges_wait_ = false;  // for room on the disk, which was said
  std::optional<partition> writing_anew_;
  std::set<partition> retiring_;  // that a retention job is moving
  std::uint64_t bytes_ = 0;
  std::size_t quarantined_ = 0;
  std::size_t unreadable_ = 0;
  std::size_t compared_ = 0;  // in quarantine/
  std::size_t foreign_ = 0;
  std::uint64_t counter_ = 0;
  std::uint64_t run_ = 0;
  std::optional<duration> clock_offset_ = duration::zero();
  clock_watch watch_;
  purge_watch purges_;
  size_trash size_trash_;
  freed_trash freed_;
  bool frozen_ = false;
  boot_time doubted_until_{};  // the clock: it may be ahead since before the start
  duration noted_freeze_{};    // in the directory; 0: no file says so
  bool mending_ = false;       // a damage_job is under way
  bool marking_ = false;       // a mark_job is
  bool purging_ = false;       // a retention_job is, and deletes files
  bool sweeping_ = false;
  std::uint64_t put_away_ = 0;
  keep_rules rules_;
  bool rules_given_ = false;
  const bucket_copies* bucket_ = nullptr;
  bool held_ = false;
  bool expiry_paused_ = false;
  removal_floors removed_;
  size_ledger sizes_;
  bool floors_first_ = false;
  bool writes_columns_ = false;
  bool writes_templates_ = false;
  bool writes_by_service_ = false;
  bool said_by_service_ = false;  // in the log, that it has such files
  // Between jobs, so that they remember what they learned of each topic.
  std::shared_ptr<column_maker> consume_maker_;
  std::shared_ptr<column_maker> compact_maker_;
  boot_time makers_used_;
  std::shared_ptr<const slice_plan> slices_;
};

}  // namespace oklog
