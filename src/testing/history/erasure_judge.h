// Reads the erasures on the nodes' disks as they are written, compares them with what the admin
// asked for, and enters in the ledger which records may be missing, and which must be.
//
//   E1   a list names only records that were sent, and that its question asks for. If the search
//        reached everything, it names all that were acknowledged before
//   E2   a question that excludes takes no late lines; others hide them once they are consumed
//   E3   no node's list ever shrinks
//   E14  the directory says that it has erasures before the first one is written
//   E18  a closed range takes exactly the records of its topic and its ids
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
  question wish;  // with the range of the erasure
  bool searched_everything = false;
  bool closed = false;  // it has a closed range instead of a list
  std::set<ulid> first_list;
  std::set<ulid> list;          // of all its copies together
  std::set<std::size_t> disks;  // that ever had it
  bool confirmed = false;       // the admin was told so
  bool takes(const sent_line& line, const ulid& id) const;
};

class erasure_judge {
 public:
  erasure_judge(sim::world& world, fleet& nodes, const plan& p, ledger& book, bucket_judge& objects,
                keep_times& times, erasing_figures& figures,
                std::function<void(std::string)> wrong);

  // The admin is about to ask for this. REQUIRES: other wishes with its needle or host are equal.
  void expect(const question& wish) { wishes_.push_back(wish); }
  // The command that began at `begun` has succeeded. False if no disk has the erasure.
  bool confirm(const ulid& erasure, duration begun);

  // Called before each rename on a node's disk; before each start; each second.
  void on_rename(std::size_t node, const std::string& from, const std::string& to);
  void note_start(std::size_t node);
  void look();
  // An ingester lets go of it. Returns whether an erasure may have taken it.
  bool note_consumed(const file_record& r);

  const std::map<ulid, seen_erasure>& all() const { return all_; }
  // Those that the node has had on its disk for some seconds by then, and has had ever since.
  std::set<ulid> known_to(std::size_t node, duration when) const;
  bool first_listed_by(const ulid& record, const std::set<ulid>& erasures) const;
  // Whether some erasure would be lost with that disk.
  bool knows_alone(std::size_t node) const;

  // For a cluster at rest. Those that some disk had at the last look():
  const std::set<ulid>& in_force() const { return in_force_; }
  // A node that lacks one of them (rule E12); empty: none does.
  std::string ignorant_node() const;
  // Whether one of them lists or takes the record.
  bool must_go(const ulid& record) const;
  // No disk has any of these any more: from now on no answer may.
  void settle();

  // All disks are about to burn. The bucket has no erasure that lists nothing.
  void note_fire();

  // Called with the node that writes the history's first erasure.
  std::function<void(std::size_t)> on_first;
  // Called with each node that writes one, and the name of the file.
  std::function<void(std::size_t, const std::string&)> on_write;

 private:
  struct knowledge {
    unsigned looks = 0;  // that found it on the disk of a running node
    std::optional<duration> since;
    std::uint64_t lines = 0;  // in the ledger then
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
  std::map<std::size_t, std::map<ulid, knowledge>> known_;  // by node
};

}  // namespace oklog::history
