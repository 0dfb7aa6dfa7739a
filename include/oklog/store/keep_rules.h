// How long each topic is kept, on the disks and in the bucket, and the class of partitions that
// follows from it. An immutable value. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/time.h"
#include "oklog/segment/store_segment.h"

namespace oklog {

// Both count from the end of a line's hour.
struct keep_time {
  duration disk{};
  duration bucket{};  // 0: never in the bucket
  duration longest() const { return std::max(disk, bucket); }
  friend bool operator==(const keep_time&, const keep_time&) = default;
};

// The top byte of a partition's shard. 0: topics without a rule, and all that was stored earlier.
using retention_class = std::uint8_t;
inline constexpr unsigned class_shift = 24;
inline retention_class class_of(const partition& where) {
  return static_cast<retention_class>(where.shard >> class_shift);
}
// The top byte of the ingester's shard is ignored: no hour has so many.
inline std::uint32_t shard_in_class(std::uint32_t shard, retention_class c) {
  return std::uint32_t{c} << class_shift | (shard & ((1U << class_shift) - 1));
}
// The class of a topic that has a rule of its own: a power of two of hours for each time. Never 0.
retention_class class_of(const keep_time& rule);

class keep_rules {
 public:
  using by_topic = std::map<std::string, keep_time, std::less<>>;

  keep_rules() = default;
  // `others`: for topics without a rule, from -store.segment-retain and -bucket.keep.
  keep_rules(keep_time others, by_topic topics) : others_(others), topics_(std::move(topics)) {}

  const keep_time& others() const { return others_; }
  const by_topic& topics() const { return topics_; }
  keep_time of(std::string_view topic) const;
  // The longest of each time, as for a partition that holds these topics.
  keep_time longest_of(const std::vector<std::string>& topics) const;
  // Of any topic that there may be.
  keep_time longest() const;
  // Where new lines of that topic go.
  retention_class class_for(std::string_view topic) const;

  friend bool operator==(const keep_rules&, const keep_rules&) = default;

 private:
  keep_time others_;
  by_topic topics_;
};

// The command that sets that rule, or removes it. It always spells out -bucket, which would
// otherwise stay as it is: "oklog keep debug -disk 7d -bucket none".
std::string keep_command(const std::string& topic, const std::optional<keep_time>& rule);

}  // namespace oklog
