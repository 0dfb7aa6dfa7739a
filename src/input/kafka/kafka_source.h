// Defines the interface between the event loop and a Kafka consumer group. The real implementation
// is a thread with a consumer, and tests use a fake broker.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "oklog/base/ulid.h"
#include "oklog/env/scheduler.h"
#include "oklog/record/labels.h"

namespace oklog::input {

// Represents one assignment of a partition. A reassigned partition gets a new object.
struct kafka_partition {
  std::string cluster;  // The cluster ID. Empty if the brokers are too old to have one.
  std::string topic;
  std::int32_t number = 0;
  std::string group = {};
};
using kafka_partition_ptr = std::shared_ptr<const kafka_partition>;

// Describes a line as it was before oklog's Kafka output sent it.
struct kafka_original {
  ulid id;
  std::string topic;
  std::vector<label> labels;
  bool continuation = false;
};

struct kafka_event {
  enum class kind : std::uint8_t {
    message,
    tombstone,  // A message without a value.
    assigned,   // The partition was assigned to this consumer.
    revoked,    // The partition was revoked from this consumer.
    place,      // `text` must be saved as the state named `key` (see kafka_start_offsets).
    lost,       // All partitions were lost, for the reason in `text`. The source will retry.
    // The following kinds are delivered through notes().
    behind,     // The partition has `number` unread messages.
    deleted,    // `number` messages were deleted before being read. `text` gives their offsets.
    recreated,  // The topic was recreated, so the partition is being read from its beginning.
    trouble,    // Some or all partitions cannot be read. `text` gives the reason.
    well,       // The last error has been resolved.
    warning,    // A warning from librdkafka.
    remark,     // A debug message from librdkafka.
  };
  kind is = kind::message;
  kafka_partition_ptr of = nullptr;
  std::uint64_t number = 0;  // For a message, this is its offset.
  std::uint64_t ms = 0;      // The message's timestamp in Unix ms, or 0 if it has none.
  std::string text = {};
  std::string key = {};  // The message key if it becomes a label, or the name of a state.
  std::shared_ptr<const kafka_original> original = nullptr;  // Set if the headers were restored.
};

// This class may be used only on the event loop.
class kafka_source {
 public:
  virtual ~kafka_source() = default;
  // Waits for events and returns them in order. Returns no events if the task was stopped.
  virtual env::awaitable<std::vector<kafka_event>> news() = 0;
  // Like news(), but for status events, which bypass queued messages. Both functions return `lost`.
  virtual env::awaitable<std::vector<kafka_event>> notes() = 0;
  // Allows all messages before `offset` to be committed. Does nothing if the partition has been
  // revoked.
  virtual void safe(const kafka_partition_ptr& of, std::uint64_t offset) = 0;
  // Commits offsets and leaves the group. Call this on the thread pool, since it may take seconds.
  virtual void stop() = 0;
};

}  // namespace oklog::input
