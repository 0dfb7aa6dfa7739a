// How long objects stay in the bucket (rule B10). Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "features/bucket/stored_object.h"
#include "oklog/store/keep_rules.h"

namespace oklog::bucket {

// Larger times count as this one.
inline constexpr duration keep_forever = std::chrono::hours(24 * 365 * 200);

// One store's rules, as "keep/HASH" records them. An object stays at least as long as its hour may
// be on a disk, so that it is not uploaded again.
struct object_times {
  duration others{};
  std::map<std::string, duration, std::less<>> topics = {};

  duration of(std::string_view topic) const;
  duration longest() const;
  friend bool operator==(const object_times&, const object_times&) = default;
};
object_times times_of(const keep_rules& rules);
std::string times_text(const object_times& times);
// An invalid text keeps everything for ever.
object_times parse_times(std::string_view text);

class expiry {
 public:
  using times_by_cluster = std::map<ulid, std::vector<object_times>>;

  // `ours`: all times that stores of this cluster have used lately; the longest holds. REQUIRES: at
  // least one. `restored`: the last times of the clusters that were adopted.
  expiry(std::vector<object_times> ours, times_by_cluster restored)
      : ours_(std::move(ours)), restored_(std::move(restored)) {}

  // From the end of its hour. An adopted object keeps its cluster's time, unless this cluster has a
  // rule for the topic.
  duration time_of(const stored_object& object) const;
  bool is_past(const stored_object& object, wall_time now) const;
  // The first day of that cluster that may have an object which is not past its time.
  std::uint64_t first_kept_day(const ulid& cluster, wall_time now) const;

 private:
  duration time_of(const ulid& cluster, std::string_view topic) const;
  duration longest(const ulid& cluster) const;

  std::vector<object_times> ours_;
  times_by_cluster restored_;
  // The objects of a day mostly have the same topics.
  struct last_answer {
    ulid cluster;
    shared_topics topics;
    duration time;
  };
  mutable std::optional<last_answer> last_;
};

}  // namespace oklog::bucket
