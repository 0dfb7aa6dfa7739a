// How long each topic must be kept, as far as the judge can know. A rule counts from the moment at
// which it may take effect until every node has shown a later one, so several may count at once:
// then the shortest times hold. What once was past its time stays so, since it may be gone.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "oklog/store/keep_rules.h"
#include "testing/history/fleet.h"

namespace oklog::history {

// The topics that get rules. All others are kept like "t0".
inline const std::vector<std::string> ruled_topics{"t1", "t2"};
inline const std::string unruled_topic = "t0";

class keep_times {
 public:
  keep_times(const fleet& nodes, const plan& p);

  // Of topics without a rule.
  keep_time others() const;
  // Somebody is about to ask a node for these times.
  void written(const std::string& topic, const keep_time& times);
  // Every node follows the times that were written last.
  void confirmed(const std::string& topic);
  // The longest of the times that were written last for these topics.
  keep_time last_of(const std::vector<std::string>& topics) const;

  // Each is the start of an hour, in unix ms. Earlier lines of a topic ...
  struct limits {
    std::int64_t off_disks = 0;   // may have left the disks, if the bucket has them
    std::int64_t off_bucket = 0;  // may be deleted from the bucket
    std::int64_t gone = 0;        // may be nowhere
  };
  const limits& of(const std::string& topic);
  bool past_time(const std::string& topic, std::uint64_t ms) {
    return static_cast<std::int64_t>(ms) < of(topic).gone;
  }
  bool past_disk_time(const std::string& topic, std::uint64_t ms) {
    return static_cast<std::int64_t>(ms) < of(topic).off_disks;
  }
  // Rule B7: a question that begins at this time or later has no reason to ask the bucket.
  std::int64_t recent_from_ms();

 private:
  struct rule {
    keep_time times;
    keep_time before;  // holds until a shorter time takes effect
    wall_time written;
  };
  struct topic_rules {
    std::vector<rule> possible;  // oldest first
    limits passed;
  };
  topic_rules& rules_of(const std::string& topic);
  void advance(topic_rules& t);

  const fleet& nodes_;
  const plan& plan_;
  duration clock_error_{};  // no clock that counts is further ahead
  std::map<std::string, topic_rules> topics_;
  std::int64_t left_for_bucket_ms_ = 0;  // of any topic
};

}  // namespace oklog::history
