// Tracks where to start in partitions that have no committed offset. This is saved in the agent's
// spool, because Kafka's `latest` would start at the end every time and skip messages that arrived
// while the agent was down. This code does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "input/kafka/kafka_source.h"

namespace oklog::input {

// Identifies a message that was read. A different message at this offset shows that the topic has
// been recreated (see kafka_checker).
struct kafka_landmark {
  std::int64_t offset = 0;
  std::uint64_t hash = 0;  // Covers the timestamp, key and value.
  friend bool operator==(const kafka_landmark&, const kafka_landmark&) = default;
};

// Matches a topic against a name or pattern in the same way as librdkafka.
bool is_topic(const std::string& asked, const std::string& topic);

class kafka_start_offsets {
 public:
  using states = std::map<std::string, std::string, std::less<>>;

  kafka_start_offsets() = default;
  // `noted` holds a sink's saved states for all of its sources.
  explicit kafka_start_offsets(const states& noted);

  // Returns the name under which the sink saves a partition's offset.
  static std::string name_of(const kafka_partition& of);
  // Returns the saved state's name for a topic or pattern. `any` supplies the cluster and group.
  static std::string name_of(const kafka_partition& any, const std::string& topic);

  // A landmark is a separate state, so that version 0.5.0 can still read the saved offset.
  static std::string landmark_name_of(const kafka_partition& of);
  static std::string state_of(const kafka_landmark& landmark);
  std::optional<kafka_landmark> find_landmark(const kafka_partition& of) const;

  // Returns the offset after the last message that was added to the sink.
  std::optional<std::uint64_t> find(const kafka_partition& of) const;
  // Returns true if the partition's topic was never read under any of these names and patterns. If
  // it was, the partition must have been added since, and is read from its beginning.
  bool is_new(const kafka_partition& of, const std::vector<std::string>& topics) const;

  // Records a state. Returns false if the state is unchanged.
  bool note(const std::string& name, const std::string& state);

 private:
  states noted_;
};

}  // namespace oklog::input
