// Regularly fetches from each of a consumer's partitions. This detects partitions that cannot be
// read, partitions that can be read again although they are idle, and recreated topics.
//
// A recreated topic reuses the old topic's offsets, and librdkafka 2.0 does not know topic IDs. The
// only evidence is therefore a different message at the offset of a landmark. A missing message is
// not evidence, because it may have expired or been compacted.
//
// Fetching a landmark downloads its whole batch, so an idle partition is normally fetched at its
// end. Its landmark is compared again after a new message, after an error, if the broker reports a
// timestamp that is newer than any that was read, and otherwise once a day.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "input/kafka/kafka_probe.h"
#include "oklog/base/time.h"

namespace oklog::input {

class kafka_checker {
 public:
  struct finding {
    enum class kind : std::uint8_t { readable, recreated, unreadable };
    kind is = kind::readable;
    kafka_partition_key of;
    std::string why = {};  // The reason why the partition is unreadable.
  };

  kafka_checker(const kafka_library& library, std::vector<kafka_setting> settings)
      : library_(library), settings_(std::move(settings)) {}

  // Starts checking a partition. `next` is the first offset to be read, or negative if unknown.
  void add(const kafka_partition_key& of, std::int64_t next, std::optional<kafka_landmark> saved);
  void remove(const kafka_partition_key& of);
  // Records a message that the consumer has read, and its timestamp. Returns true if it became the
  // landmark.
  bool saw(const kafka_partition_key& of, const kafka_landmark& message, std::int64_t ms);
  // Checks the partition within seconds. If `failed` is true, checks start at the next unread
  // message until one succeeds, because that message may be the cause.
  void hurry(const kafka_partition_key& of, bool failed);
  std::optional<kafka_landmark> landmark(const kafka_partition_key& of) const;

  // Starts the checks that are due and returns the results that have arrived. It waits only
  // for kafka_probe::offsets_at().
  std::vector<finding> step(boot_time now);

 private:
  struct partition {
    std::int64_t next = -1;
    // All messages up to this one are known to come from the same topic.
    std::optional<kafka_landmark> landmark;
    std::optional<kafka_landmark> latest;     // The last message that the consumer read.
    std::optional<kafka_landmark> candidate;  // The value of `latest` when the check began.
    std::optional<boot_time> began;           // When the current or last check began.
    boot_time comparison_due{};               // When the landmark is compared even if it is idle.
    std::int64_t newest_ms = 0;               // The newest timestamp that has been seen.
    // The first offset with a later timestamp, according to the last lookup.
    std::int64_t newer_offset = RD_KAFKA_OFFSET_END;
    bool checking = false;
    bool at_end = false;    // True if the current check fetches no old message.
    bool compares = false;  // True if the current check fetches the landmark.
    bool hurried = false;
    bool failed = false;
  };

  void begin_due(boot_time now, std::vector<finding>& out);
  void look_for_newer_timestamps();
  void end_overdue(boot_time now, std::vector<finding>& out);
  void cancel(const kafka_partition_key& of, partition& p);
  static finding::kind conclude(partition& p, const kafka_probe::response& response);

  const kafka_library& library_;
  std::vector<kafka_setting> settings_;
  std::unique_ptr<kafka_probe> probe_;  // Opened on first use.
  std::map<kafka_partition_key, partition> partitions_;
  boot_time schedule_due_{};
  boot_time lookup_due_{};
};

}  // namespace oklog::input
