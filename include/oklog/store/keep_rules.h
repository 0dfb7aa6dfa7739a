// Defines how long each topic is retained on disk and in the bucket, and derives each topic's
// retention class from those periods. The rules are immutable, and this code does no I/O.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/time.h"
#include "oklog/segment/store_segment.h"

namespace oklog {

// Both retention periods are counted from the end of the hour that contains the line.
struct keep_time {
  duration disk{};
  duration bucket{};  // If 0, the lines are never stored in the bucket.
  duration longest() const { return std::max(disk, bucket); }
  friend bool operator==(const keep_time&, const keep_time&) = default;
};

// The top byte of a partition's shard number. It is 0 if the topic had no rule when it was written.
using retention_class = std::uint8_t;
inline constexpr unsigned class_shift = 24;
inline retention_class class_of(const partition& where) {
  return static_cast<retention_class>(where.shard >> class_shift);
}
// Stores the retention class in the top byte of the shard number, which is otherwise never used.
inline std::uint32_t shard_in_class(std::uint32_t shard, retention_class c) {
  return std::uint32_t{c} << class_shift | (shard & ((1U << class_shift) - 1));
}
// Returns the nonzero class for a rule, by rounding each period up to a power of two in hours.
retention_class class_of(const keep_time& rule);

class keep_rules {
 public:
  using by_topic = std::map<std::string, keep_time, std::less<>>;

  keep_rules() = default;
  // `others`, from -store.segment-retain and -bucket.keep, applies to topics without a rule.
  keep_rules(keep_time others, by_topic topics) : others_(others), topics_(std::move(topics)) {}

  const keep_time& others() const { return others_; }
  const by_topic& topics() const { return topics_; }
  keep_time of(std::string_view topic) const;
  // Returns the longest disk and bucket periods of these topics, which apply to a shared partition.
  keep_time longest_of(const std::vector<std::string>& topics) const;
  // Returns the longest disk and bucket periods that apply to any topic.
  keep_time longest() const;
  // Returns the retention class for new lines of this topic.
  retention_class class_for(std::string_view topic) const;

  friend bool operator==(const keep_rules&, const keep_rules&) = default;

 private:
  keep_time others_;
  by_topic topics_;
};

// Returns the command that sets or removes the rule, such as "oklog retention debug -disk 7d
// -bucket none". It always includes -bucket, because omitting that flag leaves the bucket period
// unchanged.
std::string keep_command(const std::string& topic, const std::optional<keep_time>& rule);

}  // namespace oklog
