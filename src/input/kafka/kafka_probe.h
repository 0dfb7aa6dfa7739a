// Fetches single messages with a second client, which does not join the consumer group. A consumer
// uses this to check that a partition can be read and still holds a message that it read earlier.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "input/kafka/kafka_start_offsets.h"
#include "oklog/base/result.h"
#include "oklog/input/kafka_failure.h"
#include "oklog/input/kafka_library.h"

namespace oklog::input {

using kafka_partition_key =
    std::pair<std::string, std::int32_t>;  // A topic and a partition number.

kafka_landmark landmark_of(const kafka_library& library, const rd_kafka_message_t& message);

class kafka_probe {
 public:
  struct response {
    kafka_partition_key of;
    // The first message at or after the requested offset. Empty if there is no such message, or if
    // the offset is out of range.
    std::optional<kafka_landmark> found;
    std::int64_t ms = 0;  // The timestamp of that message.
  };

  // `settings` are the consumer's settings. Fails with `invalid`.
  static result<std::unique_ptr<kafka_probe>> open(const kafka_library& library,
                                                   std::vector<kafka_setting> settings);
  ~kafka_probe();
  kafka_probe(const kafka_probe&) = delete;
  kafka_probe& operator=(const kafka_probe&) = delete;

  // Fetches from this offset until poll() returns a response or cancel() is called.
  void request(const kafka_partition_key& of, std::int64_t offset);
  void cancel(const kafka_partition_key& of);
  // Returns the next successful fetch without waiting.
  std::optional<response> poll();
  // Looks up each partition's first offset whose timestamp is at least the given one, or
  // RD_KAFKA_OFFSET_END if there is none. Waits for up to a second, and omits the failed lookups.
  std::map<kafka_partition_key, std::int64_t> offsets_at(
      const std::map<kafka_partition_key, std::int64_t>& times);
  // Returns the latest error, or an empty string.
  const std::string& failure() const { return failure_.text(); }

 private:
  kafka_probe(const kafka_library& library, const std::vector<kafka_setting>& settings)
      : library_(library), failure_(library, settings) {}

  static void on_error(rd_kafka_t* of, int code, const char* why, void* self);
  void change(decltype(kafka_library::incremental_assign) how, const kafka_partition_key& of,
              std::int64_t offset);
  std::optional<response> read(const rd_kafka_message_t& message);

  const kafka_library& library_;
  kafka_failure failure_;
  rd_kafka_t* handle_ = nullptr;
};

}  // namespace oklog::input
