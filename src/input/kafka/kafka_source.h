// A consumer group as the loop sees it: events, and which messages are safe. The real one is a
// thread with a consumer; tests use a fake broker.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "oklog/env/scheduler.h"

namespace oklog::input {

// One assignment of a partition. If it is revoked and assigned again, that is a new object.
struct kafka_partition {
  std::string cluster;  // its id; empty: the brokers are too old to have one
  std::string topic;
  std::int32_t number = 0;
  std::string group = {};
};
using kafka_partition_ptr = std::shared_ptr<const kafka_partition>;

struct kafka_event {
  enum class kind : std::uint8_t {
    message,
    tombstone,  // a message without a value
    assigned,   // the partition is ours
    revoked,    // it is not any more
    place,      // `text` is to be kept as the state of `key`: see kafka_places
    lost,       // all partitions are lost; `text` says why. It is retried
    // Notes:
    behind,   // `number` messages wait in the partition
    deleted,  // `number` messages were gone before they were read; `text` says which
    trouble,  // `text` says what; nothing arrives, or not from everywhere
    well,     // the trouble is over
    warning,  // of the library
    remark,   // a debug message of the library
  };
  kind is = kind::message;
  kafka_partition_ptr of = nullptr;
  std::uint64_t number = 0;  // of a message: its offset
  std::uint64_t ms = 0;      // of a message: its time, unix; 0: it has none
  std::string text = {};
  std::string key = {};  // of a message, where it becomes a label; of a place: its name
};

// Loop thread only.
class kafka_source {
 public:
  virtual ~kafka_source() = default;
  // Waits for events, in order. Empty if the task was stopped.
  virtual env::awaitable<std::vector<kafka_event>> news() = 0;
  // The same for notes, which overtake waiting messages. `lost` appears in both.
  virtual env::awaitable<std::vector<kafka_event>> notes() = 0;
  // All messages before that offset are safe. Nothing happens where the partition is not ours any
  // more.
  virtual void safe(const kafka_partition_ptr& of, std::uint64_t offset) = 0;
  // Commits what is safe and leaves the group, which may take seconds: call it on the pool.
  virtual void stop() = 0;
};

}  // namespace oklog::input
