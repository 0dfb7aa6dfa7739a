// Looks at the disks of a history's machines, as nobody in it can: what would survive if the power
// went now, and what is given up by each removal.
//
//   R1  what a sender was told to be on disk is found there after every crash
//   R2  an ingester lets go of a record only when as many stores as copies are wanted, by distinct
//       ids, have it on disk; and in two sites, as long as other sites believe that (K38)
//   R7  a store removes a file only when its other files hold the same records, retention is over,
//       or it is damaged
//   B3  or its time on disk is over, and a listed object has held its records for long enough
//   K30 no file has a class, and nothing is uploaded, while an older node counts
//   E6  a store writes no file with a record that it knows to be erased
//   E8  in all of this, a record that may be erased counts as present
//
// A disk may be lost, or a bit flipped, only where another copy of everything promised is left:
// that is asked before.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "oklog/base/hash.h"
#include "oklog/cluster/roster.h"
#include "oklog/segment/names.h"
#include "testing/history/bucket_judge.h"
#include "testing/history/erasure_judge.h"
#include "testing/history/fleet.h"
#include "testing/history/ledger.h"
#include "testing/history/segment_files.h"

namespace oklog::history {

inline const std::string store_dir = "/data/store";
inline const std::string ingest_dir = "/data/ingest";
inline std::string text_of(std::size_t node) {
  return "n" + std::to_string(node);
}
inline std::string base_name(const std::string& path) {
  return path.substr(path.rfind('/') + 1);
}
inline bool is_in(const std::string& path, const std::string& dir) {
  return path.size() > dir.size() && path.starts_with(dir) && path.rfind('/') == dir.size();
}
// Of the node whose directory that is; empty where it has none.
std::string id_of(sim::disk& d, const std::string& dir);

class disk_judge {
 public:
  // `wrong` is told of each violation.
  disk_judge(sim::world& world, fleet& nodes, const plan& p, ledger& book, keep_times& times,
             bucket_judge& objects, erasure_judge& erasures, keeping_figures& figures,
             std::function<void(std::string)> wrong);

  // A machine's disk begins another life.
  void watch(std::size_t i);
  // A machine has lost its power, or its process alone has died: that takes nothing from the page
  // cache.
  void check_after_death(std::size_t i, bool power_lost);
  // An operator moves this store's files aside, and later copies them into a new directory.
  void note_moved_aside(std::size_t i);
  void note_copied_back(std::size_t i) { moved_aside_.erase(i); }

  // Returned are the lines that only this disk had: they are lost. REQUIRES: may_lose(i).
  bool may_lose(std::size_t i);
  // An operator has copied this file into a new directory, which may not list its formats yet.
  void note_copied_file(std::size_t i, const std::string& name) { copied_files_.emplace(i, name); }
  std::set<std::uint64_t> note_loss(std::size_t i);
  // Returns the names of the files of cases that would survive a power failure of this node.
  std::set<std::string> case_files(std::size_t i);
  // Returns true if the selected nodes have a file of a case that no other node has.
  bool has_last_case_file(const std::function<bool(std::size_t)>& is_selected);
  // Empties the directory of its ingester; the same of it.
  std::set<std::uint64_t> lose_queue(std::size_t i);
  // An operator gives them up: they are owed by nobody.
  void accept_loss(const std::set<std::uint64_t>& lines) { book_.release_lost(lines); }

  struct flip_place {
    std::string path;
    std::uint64_t offset;
  };
  // In a store's file of which every record is somewhere else, too; `which` and `amount` choose.
  std::optional<flip_place> may_flip(std::size_t i, std::uint64_t which, std::uint64_t amount);
  // A bit of it is about to flip.
  void note_flip(std::size_t i, const std::string& path);
  // Flips a bit of a segment that waits for a consumer, and is on disk: what only that block held
  // is lost. False where none does.
  bool flip_queue(std::size_t i, std::uint64_t which, std::uint64_t amount);
  // A person looks: ingesters' damaged files are taken out of quarantine, and what they held is
  // owed by nobody from now on.
  void take_damaged_away();

  // A file that is still in use though a bit of it has flipped; empty: there is none.
  std::string damage_left();

  // A partition that more stores have on disk than copies are wanted (rule K13); empty: none is.
  std::string surplus_left();
  // A record that fewer stores have on disk than copies are wanted; empty: there is none.
  std::string deficit_left();

  // A record that stores of that site have, and no others; empty: there is none.
  std::string only_in_site(const std::string& site);
  // The same for any site, unless all stores that do not drain lie in one (rule K37).
  std::string unspread_left();

  // Whether copies of that partition may be missing or differ, for its age.
  bool unwatched(const partition& where);
  // Something that should be uploaded, listed or deleted by now; empty: there is nothing.
  std::string overdue();
  bool only_in_bucket(const ulid& id);
  // All disks are about to burn: only what the bucket has is still owed.
  void note_fire();

  // Whether all other stores know that this ingester is there: one that left in order, and handed
  // everything over, is missed by nobody until they hear that it is back.
  bool heard(std::size_t i);
  // Returns the unreplicated lines in the queues of the ingesters for which heard() is false.
  std::set<std::uint64_t> unheard_lines();

  // As it is on its disk; nullptr where there is none.
  const cluster::roster* roster_of(std::size_t i);

  // The ids by which others know the node that has this disk.
  std::vector<std::string> member_ids(std::size_t i);
  std::vector<std::string> queue_ids(std::size_t i);  // of its ingester's directory alone
  // Segments that ingesters have not handed over.
  std::size_t unconsumed(std::size_t i);
  // The id of the first of them that is ready for a store; empty: there is none.
  std::string oldest_waiting(std::size_t i);
  // The start of a line that is owed, although no disk has it; empty: there is none.
  std::string lost_line();
  const bucket_judge& objects() const { return objects_; }
  const erasure_judge& erasures() const { return erasures_; }
  // The data files of a store that a backup would get, by name; without damaged ones.
  std::map<std::string, std::string> sound_files(std::size_t i);
  // That any node has had so far.
  wall_time newest_clock() {
    note_clocks();
    return newest_clock_;
  }
  std::uint64_t files_written() const { return files_written_; }  // segments, by stores
  std::uint64_t commits() const { return commits_; }
  std::uint64_t columnar_blocks() const { return columnar_blocks_; }
  template_figures templates() const;
  std::uint64_t service_files() const { return service_files_; }
  std::uint64_t overlapping_files() const { return overlapping_files_; }
  // Files in which a bit had flipped, that the store's present process has put aside.
  std::size_t replaced(std::size_t i) const {
    const auto at = replaced_.find({i, nodes_.starts(i)});
    return at == replaced_.end() ? 0 : at->second;
  }

 private:
  struct stored_file {
    partition where;
    std::vector<std::string> topics;
    std::vector<ulid> records;
  };
  // What one store has on disk, for sure.
  struct holdings {
    std::string id;
    std::map<std::string, stored_file> files;
    std::map<ulid, unsigned> copies;
    std::map<std::string, duration> published;  // when files got their names
    std::set<ulid> expired;  // records that it has moved to the trash for their age
  };
  void drop_file(holdings& h, const std::string& name);
  void note_services(std::size_t i, const std::string& name, const file_content& content);
  bool may_be_new_cluster() const;
  bool has_last_roster(std::size_t i);
  void note_columns(std::size_t i, const std::string& name, std::size_t blocks);
  void note_templates(std::size_t i, const std::string& name, const file_content& content);
  void check_directory_uses(std::size_t i, const std::string& name, const std::string& what);
  void check_new_file(std::size_t i, const std::string& name);
  holdings& refresh(std::size_t i);
  void on_name(std::size_t i, const std::string& from, const std::string& to);
  void on_ingest_commit(std::size_t i, const std::string& name, bool removed);
  void on_store_removal(std::size_t i, const std::string& name, const std::string& to);
  bool expired(std::size_t i, const ulid& id);
  bool past_time(const ulid& id);
  bool may_leave_for_bucket(const ulid& id);
  void note_class(std::size_t i, const std::string& name);
  void check_all_are_able(std::size_t i, const std::string& what);
  std::map<partition, stored_file> partitions_of(std::size_t i);
  bool expired_somewhere(const ulid& id);
  bool window_expired(std::uint64_t window);
  void note_clocks();
  bool too_old(const sent_line& l);
  bool proved(std::size_t i);
  void check_sites(std::size_t i, const std::string& name, const ulid& id);
  unsigned copies_wanted();
  std::set<ulid> queued_beside(std::size_t i, const std::string& name);
  // Files of the ingester's queue, as readers see them.
  std::vector<std::string> queue(std::size_t i);
  std::set<std::uint64_t> lines_in(const std::string& name, const std::string& bytes);
  std::set<std::uint64_t> lines_in_queue(std::size_t i);
  // Whether who has taken it over may have read it before a bit of it flipped, and has all.
  bool read_before_flip(std::size_t i, const std::string& name);
  bool has_another_name(std::size_t i, ingest_name n);
  std::vector<const holdings*> refresh_all();
  // Distinct ones, without the one that is called `but`.
  std::size_t stores_that_had(const ulid& id, const std::vector<const holdings*>& now,
                              std::string_view but = {}) const;
  std::set<std::uint64_t> lose_lines(std::size_t ingester, std::size_t but);
  // Lines of which a store other than `but` has a record.
  bool elsewhere(std::uint64_t line, std::size_t but);
  bool record_elsewhere(const ulid& id, std::size_t but);
  std::optional<flip_place> place_in(std::size_t i, const std::string& name, std::uint64_t amount);

  sim::world& world_;
  fleet& nodes_;
  const plan& plan_;
  ledger& book_;
  keep_times& times_;
  bucket_judge& objects_;
  erasure_judge& erasures_;
  keeping_figures& figures_;
  std::function<void(std::string)> wrong_;
  std::map<std::size_t, holdings> holdings_;
  struct read_roster {
    std::string text;
    result<cluster::roster> parsed;
  };
  std::map<std::size_t, read_roster> rosters_;
  std::set<std::pair<std::size_t, std::string>> copied_files_;
  std::map<std::string, std::set<ulid>> had_;  // by the ids of stores whose disks are lost
  // A file as it was before a bit of it flipped.
  struct flip {
    hash128 sound;
    std::vector<ulid> records;
  };
  std::map<std::pair<std::size_t, std::string>, flip> flipped_;
  // By segments of queues: lines of which they had the only copy, when a bit of it flipped.
  std::map<std::string, std::set<std::uint64_t>> rotten_;
  std::map<std::size_t, std::set<std::uint64_t>> lost_with_;  // by ingesters: with earlier disks
  std::map<std::size_t, std::set<ulid>> moved_aside_;         // Record IDs, by node.
  std::set<ulid> left_for_bucket_;  // records that some store has deleted for that reason
  wall_time newest_clock_;
  std::set<std::size_t> upgraded_unadmitted_;  // These were upgraded before they held any data.
  std::uint64_t commits_ = 0;
  std::uint64_t files_written_ = 0;
  std::uint64_t columnar_blocks_ = 0;
  template_figures templates_;
  // For each store and each record in a template block, this holds the number of its last file.
  std::map<std::pair<std::size_t, ulid>, std::uint64_t> template_file_of_;
  std::uint64_t template_files_ = 0;
  std::map<std::pair<std::size_t, unsigned>, std::size_t> replaced_;  // by store and process
  std::uint64_t service_files_ = 0;
  std::uint64_t overlapping_files_ = 0;
};

}  // namespace oklog::history
