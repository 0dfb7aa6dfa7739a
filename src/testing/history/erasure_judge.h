// Reads erasures as they are written to the nodes' disks, and compares them with the admin's
// requests. It notes in the ledger which records may or must be gone, and checks these rules:
//
//   E1   An erasure lists only records that were sent and that match its query. If the search
//        reached all data, the list includes every match that was acknowledged beforehand.
//   E2   Late lines are erased once they reach the stores, unless the query has an exclusion.
//   E3   A node's list of erased records never shrinks.
//   E14  The data directory is marked as having erasures before the first one is written.
//   E18  A closed range erases exactly the records of its topic that are within its ID range.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "oklog/erasure/erasure.h"
#include "testing/history/answers.h"
#include "testing/history/bucket_judge.h"

namespace oklog::history {

struct seen_erasure {
  question wish;  // The query, including the erasure's time range.
  bool searched_everything = false;
  bool closed = false;  // True if a whole time range is erased, not a list of records.
  std::set<ulid> first_list;
  std::set<ulid> list;          // The union of the lists on all nodes.
  std::set<std::size_t> disks;  // The nodes whose disks have ever held the erasure.
  std::set<std::string> stores;  // The IDs of the stores among them.
  bool confirmed = false;       // True if success was reported to the admin.
  bool takes(const sent_line& line, const ulid& id) const;
};

class erasure_judge {
 public:
  erasure_judge(sim::world& world, fleet& nodes, const plan& p, ledger& book, bucket_judge& objects,
                keep_times& times, erasing_figures& figures,
                std::function<void(std::string)> wrong);

  // Registers an upcoming erasure query. REQUIRES: queries with the same text or host are equal.
  void expect(const question& wish) { wishes_.push_back(wish); }
  // Confirms an erasure whose command started at `begun`. Returns false if no disk has it.
  bool confirm(const ulid& erasure, duration begun);
  // Notes that a command has reported that the erasure is in effect on `node`, but not confirmed.
  void note_unconfirmed(const ulid& erasure, std::size_t node);
  // Notes that a receipt shows the erasure as confirmed, which binds every complete result.
  void note_confirmed_receipt(const ulid& erasure);
  std::uint64_t unconfirmed() const { return unconfirmed_; }

  // Called before each rename on a node's disk, before each start, and every second, respectively.
  void on_rename(std::size_t node, const std::string& from, const std::string& to);
  void note_start(std::size_t node);
  void look();
  // Called when an ingester releases a record. Returns true if the record may have been erased.
  bool note_consumed(const file_record& r);

  const std::map<ulid, seen_erasure>& all() const { return all_; }
  // Returns the erasures that the node has held continuously since a few seconds before `when`.
  std::set<ulid> known_to(std::size_t node, duration when) const;
  bool first_listed_by(const ulid& record, const std::set<ulid>& erasures) const;
  // Returns true if this node's disk holds the only copy of some erasure.
  bool knows_alone(std::size_t node) const;

  // Returns the erasures that were on some disk at the last look(). The cluster must be idle.
  const std::set<ulid>& in_force() const { return in_force_; }
  // Describes a node that is missing one of these erasures (rule E12), or returns an empty string.
  std::string ignorant_node() const;
  // Returns true if any erasure in effect lists or matches the record.
  bool must_go(const ulid& record) const;
  // Called once no disk has any erased record. From then on, no query result may contain one.
  void settle();

  // Called before all disks are destroyed. The bucket keeps only erasures that list some record.
  void note_fire();

  // Called with the node that writes the simulation's first erasure.
  std::function<void(std::size_t)> on_first;
  // Called with the node and the file name each time an erasure is written.
  std::function<void(std::size_t, const std::string&)> on_write;

 private:
  struct knowledge {
    unsigned looks = 0;  // The number of times that look() found the erasure on the node.
    std::optional<duration> since;
    std::uint64_t lines = 0;  // The number of lines in the ledger at `since`.
  };
  std::set<ulid> on_disk(std::size_t node) const;
  seen_erasure* enter(std::size_t node, const erasure& e);
  void check_grows(std::size_t node, const std::string& path, const erasure& e);
  void add_record(const ulid& name, seen_erasure& to, const record_key& key, bool late);
  void add_closed_records(seen_erasure& to, bool first);
  std::optional<std::uint64_t> line_with(const record_key& key) const;
  void check_found_all(const ulid& name, duration begun);
  bool all_stores_knew(const ulid& erasure, std::uint64_t line) const;

  sim::world& world_;
  fleet& nodes_;
  const plan& plan_;
  ledger& book_;
  bucket_judge& objects_;
  keep_times& times_;
  erasing_figures& figures_;
  std::function<void(std::string)> wrong_;
  std::vector<question> wishes_;
  std::map<ulid, seen_erasure> all_;
  std::set<ulid> in_force_;
  std::uint64_t unconfirmed_ = 0;
  std::map<std::size_t, std::map<ulid, knowledge>> known_;  // Keyed by node.
};

}  // namespace oklog::history
