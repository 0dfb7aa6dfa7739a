// Tracks the work that erasures still require in the bucket, based on the last listing and on this
// store's checks. The manifests record the results, so the ledger is not saved to disk. Loop thread
// only. No function in this file blocks.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "features/bucket/erasing/object_concern.h"
#include "features/bucket/manifests/garbage.h"
#include "features/bucket/manifests/next_manifest.h"
#include "features/bucket/node/bucket_context.h"

namespace oklog::node {

enum class object_stage {
  unchecked,
  holding,     // The object contains erased records.
  replaced,    // The remaining records are in another object, and this one awaits deletion.
  expiring,    // The object was not checked, because it has expired and will be deleted.
  unreadable,  // The object is damaged and was declared lost, but still exists.
};

// An object that is not known to be free of erased records.
struct suspect_object {
  bucket::object_ptr object;
  bucket::object_concern concern;
  object_stage stage = object_stage::unchecked;
  bool day_has_manifest = false;
  bucket::erasure_marks passed = {};     // The checks that the object has already passed.
  std::optional<ulid> merged_into = {};  // The hash of a live object with all of its records.

  bool concerns(const erasure_in_force& e) const;
};

// A weekly index that overlaps erased records and may still hold the filters of replaced objects.
struct suspect_week {
  bucket::stored_week week;
  bool outdated = false;  // False if the index's head object has not been read yet.

  std::string folder() const { return bucket::folder_of(week.cluster, week.name); }
  bool concerns(const erasure_in_force& e) const;
};

struct erasure_inventory {
  bucket::contents_ptr contents;  // Null before the first listing.
  erasures_ptr erasures;
  std::vector<suspect_object> objects;
  std::vector<suspect_week> weeks;
};
using survey_ptr = std::shared_ptr<const erasure_inventory>;

class erasure_ledger {
 public:
  // `context` must outlive the ledger.
  explicit erasure_ledger(const bucket_context& context) : context_(context) {}

  // Returns the same pointer for as long as nothing changes.
  survey_ptr survey() const;

  // Records that an object has passed the given checks.
  void note_passed(const std::string& key, const bucket::erasure_marks& marks);
  void note_holding(const std::string& key);
  // `heir` is the hash of the object with the remaining records, or zero if no records remain.
  void note_replaced(const std::string& key, const ulid& successor_object);
  void note_week(const std::string& folder, std::vector<bucket::object_name> objects);
  // Records a weekly index whose head object is damaged or missing.
  void note_unknown_week(const std::string& folder);
  // Drops the findings for objects and weekly indexes that are no longer in the bucket.
  void forget_gone();

  // Adds findings for the day's next manifest to `news`. Returns false if there are none.
  bool add_news(const bucket::stored_day& day, bucket::manifest_news& news) const;
  // Records that a manifest now has these findings. Each finding is written only once, because
  // stores that know different erasures would otherwise keep overwriting each other's marks.
  void note_written(const bucket::manifest_news& news);
  // Returns the replaced objects of a day that has no manifest and will not get one soon.
  std::vector<bucket::garbage> unlisted_garbage(const bucket::stored_cluster& cluster,
                                                const bucket::stored_day& day) const;
  bool is_outdated(const bucket::stored_week& week) const;

 private:
  struct finding {
    bucket::erasure_marks passed;
    bool written = false;  // True once a manifest has the finding.
    bool holding = false;
    std::optional<ulid> successor_object;
  };

  const finding* finding_of(const std::string& key) const;
  std::optional<ulid> successor_object_of(const ulid& cluster, const bucket::stored_day& day,
                                          const bucket::object_name& name) const;
  bucket::erasure_marks passed_by(const ulid& cluster, const bucket::stored_day& day,
                                  const bucket::object_name& name,
                                  const bucket::erasure_marks& wanted) const;
  std::optional<object_stage> stage_of(const ulid& cluster, const bucket::stored_day& day,
                                       const bucket::object_name& name, bool passed_all) const;
  void add_day(erasure_inventory& to, const ulid& cluster, const bucket::stored_day& day) const;
  void add_weeks(erasure_inventory& to) const;

  const bucket_context& context_;
  std::map<std::string, finding> findings_;  // Keyed by object key.
  // The objects that each weekly index covers, by folder, or nullopt if its head is damaged.
  std::map<std::string, std::optional<std::vector<bucket::object_name>>> weeks_;
  mutable survey_ptr survey_;  // Reset by every note_*() call that affects it.
};

}  // namespace oklog::node
