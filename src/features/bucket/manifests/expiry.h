// Computes how long objects stay in the bucket (rule B10). This code does no I/O.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "features/bucket/stored_object.h"
#include "oklog/store/keep_rules.h"

namespace oklog::bucket {

// Longer retention periods are clamped to this value.
inline constexpr duration keep_forever = std::chrono::hours(24 * 365 * 200);

// One store's retention periods, as recorded in "keep/HASH". An object is kept at least as long as
// its partition may stay on a disk, so that the partition is not uploaded again.
struct object_times {
  duration others{};
  std::map<std::string, duration, std::less<>> topics = {};

  duration of(std::string_view topic) const;
  duration longest() const;
  friend bool operator==(const object_times&, const object_times&) = default;
};
object_times times_of(const keep_rules& rules);
std::string times_text(const object_times& times);
// If the text is invalid, the result keeps all objects forever.
object_times parse_times(std::string_view text);

class expiry {
 public:
  using times_by_cluster = std::map<ulid, std::vector<object_times>>;

  // `ours` holds the periods that this cluster's stores have used recently, of which the longest
  // applies. It must not be empty. `restored` holds the last periods of the adopted clusters.
  expiry(std::vector<object_times> ours, times_by_cluster restored)
      : ours_(std::move(ours)), restored_(std::move(restored)) {}

  // Returns the object's retention period, counted from the end of its hour. An adopted object
  // keeps the period of its original cluster, unless this cluster has a rule for the topic.
  duration time_of(const stored_object& object) const;
  bool is_past(const stored_object& object, wall_time now) const;
  // Returns the first day on which the cluster may still have an unexpired object.
  std::uint64_t first_kept_day(const ulid& cluster, wall_time now) const;
  // Returns the topics that have a period of their own in this cluster, possibly with duplicates.
  std::vector<std::string> topics_with_rules() const;

 private:
  duration time_of(const ulid& cluster, std::string_view topic) const;
  duration longest(const ulid& cluster) const;

  std::vector<object_times> ours_;
  times_by_cluster restored_;
  // Caches the last result, because most objects of a day have the same topics.
  struct last_result {
    ulid cluster;
    shared_topics topics;
    duration time;
  };
  mutable std::optional<last_result> last_;
};

}  // namespace oklog::bucket
