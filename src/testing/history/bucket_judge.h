// Inspects a simulation's bucket, as `disk_judge` inspects the disks, and checks each request that
// modifies the bucket against these rules:
//
//   B1       An object that is rewritten keeps the same records.
//   B5       A manifest is deleted only if another one lists its objects or they may be deleted.
//   B9, B10  An object is deleted only if its records are in another object or have expired.
//   B11      A node modifies only keys under the ID of its own cluster or an adopted cluster.
//
// If the simulation has no bucket, this class behaves as if the bucket were empty.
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

  // Reads the bucket's changes. The accessors below reflect the state as of the last call.
  void refresh();
  bool has(const ulid& record) const;
  // Returns true if the record is in an object that a manifest has listed.
  bool has_listed(const ulid& record) const;
  // Returns true if the record is in a listed object that stayed in the bucket for -bucket.hold
  // (rule B3). The object may have been lost since then, because a store cannot always detect that.
  bool vouches_for(const ulid& record) const;
  // Describes an object that should have been listed or deleted by now, or returns an empty string.
  std::string overdue() const;

  // Deletes or damages one of the cluster's objects, if there are any. It never affects both the
  // manifest and a data object of the same day, because that loss would be undetectable.
  void lose(std::uint64_t how, std::uint64_t which);
  // Deletes a listed object that holds the only copy of some record, if there is such an object.
  void lose_last_copy(const std::function<bool(const ulid&)>& on_no_disk);
  bool has_lost() const { return has_lost_; }
  std::uint64_t template_blocks() const { return template_blocks_; }
  // Returns the key of a missing object that held the last copy of a record, or "" if none did.
  std::string vanished_object(const std::function<bool(const ulid&)>& on_no_disk);
  // Returns true if the bucket still contains an object with a flipped bit.
  bool has_damage() const;
  // Returns true if this object has a flipped bit. The key does not include the configured prefix.
  bool is_damaged(const std::string& key) const;
  bool has_damaged_copy(const ulid& record) const;
  // Simulates an operator who deletes the damaged objects that the message `named_in` mentions.
  void delete_damaged(const std::string& named_in);
  // Called before an operator accepts all losses. The lost lines are then no longer expected.
  void accept_losses();

  // Copies all objects, if there are any, to a second cluster that shares the same key prefix.
  void add_neighbour();
  static bool is_neighbours(const std::string& key);
  // Returns the cluster ID that is stored on the node's disk, or an empty string if there is none.
  std::string cluster_of(std::size_t node) const;
  // Returns the creation time of the newest cluster ID that any node has.
  wall_time birth() const;
  void burned() { ids_in_use_.clear(); }
  void adopted(const std::string& cluster) { adopted_ = cluster; }

  // Called with the node that sends the simulation's first PUT request.
  std::function<void(std::size_t)> on_first_write;

 private:
  struct version {
    std::size_t bytes = 0;
    wall_time modified;
    friend bool operator==(const version&, const version&) = default;
  };
  // The object for one partition. It is still tracked after the bucket has lost it.
  struct object {
    file_content content;
    wall_time first_sent;
    bool listed = false;
    bool lost = false;
    bool was_held = false;  // True if it existed for -bucket.hold before it was lost.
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
  std::map<std::string, version> seen_;  // These maps are keyed by the full object key.
  std::map<std::string, wall_time> first_sent_;
  std::map<std::string, object> objects_;
  std::map<std::string, bucket::day_manifest> manifests_;
  std::map<ulid, std::vector<object*>> by_record_;
  std::set<std::string> damaged_;
  std::set<std::uint64_t> days_with_loss_;
  std::uint64_t template_blocks_ = 0;
  bool has_lost_ = false;
  bool has_neighbour_ = false;
  std::string adopted_;
  std::set<std::string> ids_in_use_;  // The cluster's IDs since all disks were last destroyed.
  std::set<std::string> former_ids_;  // IDs in use whose objects the cluster has adopted.
};

}  // namespace oklog::history
