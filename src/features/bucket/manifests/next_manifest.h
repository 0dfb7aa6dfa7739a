// The manifest that a day should have, from what the bucket shows and what a store knows (rules B5,
// B9, B10, E15). Pure.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <vector>

#include "features/bucket/erasing/object_concern.h"
#include "features/bucket/manifests/stored_day.h"

namespace oklog::bucket {

enum class object_age : std::uint8_t { unknown, young, past };

struct manifest_news {
  ulid cluster;
  manifest_origin origin = {};
  // The day had a manifest that nobody knows any more, and disks may lack its hours.
  bool gap = false;
  // Of unread_objects(): what their footers say, and those that have no valid one.
  std::map<object_name, stored_object> footers = {};
  std::set<object_name> damaged = {};
  std::map<object_name, std::uint64_t> lost_records = {};
  // Objects whose records were all found in the object of their partition with that hash.
  std::map<object_name, ulid> contained = {};
  // Objects with erased records, and the hash of the object that has the others; zero: none is
  // left.
  std::map<object_name, ulid> erased = {};
  std::map<object_name, erasure_marks> checked = {};  // those from which erasures take nothing
  std::function<object_age(const stored_object&)> age = {};  // null: unknown
  bool accept_loss = false;
};

// The objects whose footers the next manifest needs: new ones, and those that were written again.
std::vector<seen_object> unread_objects(const stored_day& day);

// Replaces all manifests that the day has.
day_manifest next_manifest(const stored_day& day, const manifest_news& news);

// Whether that manifest would say anything new, or make one out of several.
bool is_worth_writing(const stored_day& day, const day_manifest& next);

}  // namespace oklog::bucket
