// Implements contents::find(), which selects a search's objects and reports any gaps (rule B8).
#pragma once

#include <map>
#include <string>
#include <vector>

#include "features/bucket/manifests/contents.h"

namespace oklog::bucket {

class object_finder {
 public:
  // The arguments must outlive the finder. If `own` is true, the first cluster is this node's.
  object_finder(const std::vector<stored_cluster>& clusters, bool own, const wanted_hours& what)
      : clusters_(clusters), own_(own), what_(what) {}

  found_objects find();

 private:
  // Counts problems of one kind, so that they can be reported in a single message.
  struct tally {
    std::uint64_t count = 0;
    std::string first;
    void add(const std::string& name);
    std::string names() const;
  };

  void add_cluster(const stored_cluster& cluster, bool own);
  void add_day(const ulid& cluster, const stored_day& day);
  void add_entry(const stored_day& day, const manifest_entry& entry);
  void add_object(object_ptr object);
  void miss_manifests(const stored_cluster& cluster, std::uint64_t from_day,
                      std::uint64_t before_day);
  void note_restores(const stored_cluster& cluster);
  topic_floors without_former_hours(const topic_floors& since) const;
  void note_since(const stored_cluster& cluster, const topic_floors& since);
  void write_sentences();
  bool wants(const object_name& name) const;
  bool wants(const stored_object& object);

  const std::vector<stored_cluster>& clusters_;
  bool own_;
  const wanted_hours& what_;
  std::map<const shared_topics::list*, bool> wanted_topics_;
  found_objects found_;
  std::uint64_t begin_ = ~0ULL;  // The earliest hour of any cluster.
  std::uint64_t since_ = 0;      // In hours since 1970.
  tally unlisted_days_;
  tally days_with_gap_;
  tally accepted_days_;
  tally lost_objects_;
  tally accepted_objects_;
};

}  // namespace oklog::bucket
