// Where to start in partitions without a committed offset. This is saved in the agent's spool,
// since Kafka's own `latest` would start at the end each time, and skip what arrived while the
// agent was down. No I/O.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "input/kafka/kafka_source.h"

namespace oklog::input {

class kafka_places {
 public:
  using states = std::map<std::string, std::string, std::less<>>;

  kafka_places() = default;
  // What a sink has noted of all its sources.
  explicit kafka_places(const states& noted);

  // The names under which a sink notes them.
  static std::string name_of(const kafka_partition& of);
  // `topic`: as it was asked for, maybe a pattern; the partition says cluster and group.
  static std::string name_of(const kafka_partition& any, const std::string& topic);

  // The offset behind the last message that was taken.
  std::optional<std::uint64_t> find(const kafka_partition& of) const;
  // True if its topic was never read under any of these names and patterns. Otherwise the partition
  // was added later, and all of it is new.
  bool is_new(const kafka_partition& of, const std::vector<std::string>& topics) const;

  // False where that was known.
  bool note(const std::string& name, const std::string& state);

 private:
  states noted_;
};

}  // namespace oklog::input
