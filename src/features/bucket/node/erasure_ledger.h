// What the erasures in force have left to do in the bucket, by its last listing and by what this
// store has found out. Manifests remember the findings, so nothing of this is on disk. Loop thread
// only; nothing here waits.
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
  holding,     // it has listed records
  replaced,    // and its other records are in another object, so it waits to be deleted
  expiring,    // it was not checked, and will be deleted for its age
  unreadable,  // it was given up as damaged, but is still there
};

// An object that is not known to be free of erased records.
struct suspect_object {
  bucket::object_ptr object;
  bucket::object_concern concern;
  object_stage stage = object_stage::unchecked;
  bool day_has_manifest = false;
  bucket::erasure_marks passed = {};     // the checks that need not be repeated
  std::optional<ulid> merged_into = {};  // the hash of the live object that has all its records

  bool concerns(const erasure_in_force& e) const;
};

// A week with listed records, which is not known to have only the filters of needed objects.
struct suspect_week {
  bucket::stored_week week;
  bool outdated = false;  // false: its head was not read yet

  std::string folder() const { return bucket::folder_of(week.cluster, week.name); }
  bool concerns(const erasure_in_force& e) const;
};

struct erasure_survey {
  bucket::contents_ptr contents;  // null before the first listing
  erasures_ptr erasures;
  std::vector<suspect_object> objects;
  std::vector<suspect_week> weeks;
};
using survey_ptr = std::shared_ptr<const erasure_survey>;

class erasure_ledger {
 public:
  // `context` outlives it.
  explicit erasure_ledger(const bucket_context& context) : context_(context) {}

  // The same value as long as nothing changes.
  survey_ptr survey() const;

  // An object has passed these checks.
  void note_passed(const std::string& key, const bucket::erasure_marks& marks);
  void note_holding(const std::string& key);
  // `heir`: the hash of the object that has its other records; zero if there are none.
  void note_replaced(const std::string& key, const ulid& heir);
  void note_week(const std::string& folder, std::vector<bucket::object_name> objects);
  // A week whose head is damaged.
  void note_unknown_week(const std::string& folder);
  // Drops the findings about all that the bucket no longer has.
  void forget_gone();

  // Adds what the next list of that day should say. False if there is nothing.
  bool add_news(const bucket::stored_day& day, bucket::manifest_news& news) const;
  // Stores that know different erasures must not overwrite each other's marks for ever.
  void note_written(const bucket::manifest_news& news);
  // Replaced objects of a day that has no list to name them, and will not get one soon.
  std::vector<bucket::garbage> unlisted_garbage(const bucket::stored_cluster& cluster,
                                                const bucket::stored_day& day) const;
  bool is_outdated(const bucket::stored_week& week) const;

 private:
  struct finding {
    bucket::erasure_marks passed;
    bool written = false;  // to a manifest
    bool holding = false;
    std::optional<ulid> heir;
  };

  const finding* finding_of(const std::string& key) const;
  std::optional<ulid> heir_of(const ulid& cluster, const bucket::stored_day& day,
                              const bucket::object_name& name) const;
  bucket::erasure_marks passed_by(const ulid& cluster, const bucket::stored_day& day,
                                  const bucket::object_name& name,
                                  const bucket::erasure_marks& wanted) const;
  std::optional<object_stage> stage_of(const ulid& cluster, const bucket::stored_day& day,
                                       const bucket::object_name& name, bool passed_all) const;
  void add_day(erasure_survey& to, const ulid& cluster, const bucket::stored_day& day) const;
  void add_weeks(erasure_survey& to) const;

  const bucket_context& context_;
  std::map<std::string, finding> findings_;  // by key
  // By folder. Nothing: its head is damaged.
  std::map<std::string, std::optional<std::vector<bucket::object_name>>> weeks_;
  mutable survey_ptr survey_;  // null after each note
};

}  // namespace oklog::node
