// Reads the bucket of a history as the disk judge reads disks, and judges each request that changes
// it.
//
//   B1   an object that is written again has the same records
//   B5   a manifest is deleted only when another one names its objects, or these may go
//   B9   an object is deleted only when its records are in another one,
//   B10  or past their time
//   B11  a node changes only what is below its cluster's id, or that of an adopted cluster
//
// Without a bucket it holds nothing.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "features/bucket/manifests/day_manifest.h"
#include "testing/history/history.h"
#include "testing/history/keep_times.h"
#include "testing/history/ledger.h"
#include "testing/history/segment_files.h"

namespace oklog::history {

class bucket_judge {
 public:
  bucket_judge(sim::world& world, fleet& nodes, const plan& p, ledger& book, keep_times& times,
               keeping_figures& figures, std::function<void(std::string)> wrong);
  ~bucket_judge();
  bucket_judge(const bucket_judge&) = delete;
  bucket_judge& operator=(const bucket_judge&) = delete;

  // Reads what has changed. The questions below are answered by the last call.
  void refresh();
  bool has(const ulid& record) const;
  // In an object that a manifest has named.
  bool has_listed(const ulid& record) const;
  // Rule B3: in a listed object that was in the bucket for -bucket.hold. It may have been lost
  // since: a store cannot always know.
  bool vouches_for(const ulid& record) const;
  // An object that should be listed or deleted by now; empty: there is none.
  std::string overdue() const;

  // The bucket loses or damages something of the cluster, if it has anything. It never loses both a
  // list and an object of one day: nobody could notice that.
  void lose(std::uint64_t how, std::uint64_t which);
  // Loses a listed object with a record that no disk has, if there is one.
  void lose_last_copy(const std::function<bool(const ulid&)>& on_no_disk);
  bool has_lost() const { return has_lost_; }
  // The key of a listed object that has vanished with the last copy of a record; empty: none has.
  std::string vanished_object(const std::function<bool(const ulid&)>& on_no_disk);
  // Whether it still has an object in which a bit has flipped.
  bool has_damage() const;
  bool has_damaged_copy(const ulid& record) const;
  // An operator deletes the damaged objects that this sentence names.
  void delete_damaged(const std::string& named_in);
  // An operator is about to accept all losses: their lines are owed by nobody.
  void accept_losses();

  // Another cluster with the same prefix gets a copy of all objects, once there are some.
  void add_neighbour();
  static bool is_neighbours(const std::string& key);
  // The id of the cluster of that node, by its disk; empty: it has none.
  std::string cluster_of(std::size_t node) const;
  // When the youngest id of a cluster that some node has was drawn.
  wall_time birth() const;
  void burned() { ids_in_use_.clear(); }
  void adopted(const std::string& cluster) { adopted_ = cluster; }

  // Called with the node that sends the history's first PUT.
  std::function<void(std::size_t)> on_first_write;

 private:
  struct version {
    std::size_t bytes = 0;
    wall_time modified;
    friend bool operator==(const version&, const version&) = default;
  };
  // Of an hour. It stays known when the bucket loses it.
  struct object {
    file_content content;
    wall_time first_sent;
    bool listed = false;
    bool lost = false;
    bool was_held = false;  // for -bucket.hold, before it was lost
  };

  void on_request(const sim::s3_request& request);
  void check_owner(std::size_t node, const sim::s3_request& request);
  void check_object_deletion(std::size_t node, const std::string& key);
  void check_manifest_deletion(std::size_t node, const std::string& key);
  void read_object(const std::string& key, const std::string& bytes);
  void read_manifest(const std::string& key, const std::string& bytes);
  void note_lost(const std::string& key);
  void forget(const std::string& key);
  bool is_dated_ahead(const std::string& key, std::uint64_t window) const;
  bool may_expire(const file_record& r);
  bool has_elsewhere(const ulid& record, const object* but) const;
  const std::vector<object*>& objects_with(const ulid& record) const;
  std::vector<std::string> keys_with(std::string_view part) const;

  sim::world& world_;
  fleet& nodes_;
  const plan& plan_;
  ledger& book_;
  keep_times& times_;
  keeping_figures& figures_;
  std::function<void(std::string)> wrong_;
  std::map<std::string, version> seen_;  // all by their whole key
  std::map<std::string, wall_time> first_sent_;
  std::map<std::string, object> objects_;
  std::map<std::string, bucket::day_manifest> manifests_;
  std::map<ulid, std::vector<object*>> by_record_;
  std::set<std::string> damaged_;
  std::set<std::uint64_t> days_with_loss_;
  bool has_lost_ = false;
  bool has_neighbour_ = false;
  std::string adopted_;
  std::set<std::string> ids_in_use_;  // of the cluster, since the last fire
};

}  // namespace oklog::history
