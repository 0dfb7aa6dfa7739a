#include "input/kafka/kafka_start_offsets.h"

#include <regex.h>

#include <algorithm>

#include "oklog/base/text.h"

namespace oklog::input {
namespace {

constexpr std::string_view kafka_place_prefix = "kafka:";

std::string place_of_group(const kafka_partition& of) {
  return std::string(kafka_place_prefix) + of.cluster + "/" + of.group + "/";
}

}  // namespace

bool is_topic(const std::string& asked, const std::string& topic) {
  if (!asked.starts_with('^')) return asked == topic;
  regex_t pattern;
  if (::regcomp(&pattern, asked.c_str(), REG_EXTENDED | REG_NOSUB) != 0) return false;
  const bool matches = ::regexec(&pattern, topic.c_str(), 0, nullptr, 0) == 0;
  ::regfree(&pattern);
  return matches;
}

kafka_start_offsets::kafka_start_offsets(const states& noted) {
  const auto first = noted.lower_bound(kafka_place_prefix);
  const auto last = std::find_if_not(
      first, noted.end(), [](const auto& s) { return s.first.starts_with(kafka_place_prefix); });
  noted_.insert(first, last);
}

std::string kafka_start_offsets::name_of(const kafka_partition& of) {
  return place_of_group(of) + of.topic + "/" + std::to_string(of.number);
}

// This name is unambiguous, because a Kafka topic cannot contain a slash.
std::string kafka_start_offsets::name_of(const kafka_partition& any, const std::string& topic) {
  return place_of_group(any) + topic + "/all";
}

std::string kafka_start_offsets::landmark_name_of(const kafka_partition& of) {
  return name_of(of) + "/landmark";
}

std::string kafka_start_offsets::state_of(const kafka_landmark& landmark) {
  return std::to_string(landmark.offset) + " " + std::to_string(landmark.hash);
}

std::optional<kafka_landmark> kafka_start_offsets::find_landmark(const kafka_partition& of) const {
  const auto found = noted_.find(landmark_name_of(of));
  if (found == noted_.end()) return std::nullopt;
  std::string_view rest = found->second;
  const auto offset = parse_number<std::int64_t>(take_until(rest, ' '));
  const auto hash = parse_number<std::uint64_t>(rest);
  if (!offset || !hash) return std::nullopt;
  return kafka_landmark{*offset, *hash};
}

std::optional<std::uint64_t> kafka_start_offsets::find(const kafka_partition& of) const {
  const auto found = noted_.find(name_of(of));
  if (found == noted_.end()) return std::nullopt;
  return parse_number<std::uint64_t>(found->second);
}

bool kafka_start_offsets::is_new(const kafka_partition& of,
                                 const std::vector<std::string>& topics) const {
  return std::none_of(topics.begin(), topics.end(), [&](const std::string& asked) {
    return is_topic(asked, of.topic) && noted_.contains(name_of(of, asked));
  });
}

bool kafka_start_offsets::note(const std::string& name, const std::string& state) {
  const auto [at, added] = noted_.try_emplace(name, state);
  if (!added && at->second == state) return false;
  at->second = state;
  return true;
}

}  // namespace oklog::input
