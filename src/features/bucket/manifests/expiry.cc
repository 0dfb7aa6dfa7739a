#include "features/bucket/manifests/expiry.h"

#include <algorithm>

#include "oklog/base/json_fields.h"

namespace oklog::bucket {
namespace {

struct kept_seconds_codec {
  static ordered_json write(duration time) {
    return std::chrono::ceil<std::chrono::seconds>(std::min(time, keep_forever)).count();
  }
  static bool read(const json& from, duration& to) {
    if (!from.is_number_unsigned()) return false;
    constexpr auto most = static_cast<std::uint64_t>(keep_forever / std::chrono::seconds(1));
    to = std::chrono::seconds(std::min(from.get<std::uint64_t>(), most));
    return true;
  }
};

constexpr json_struct object_times_json([](auto& f, auto& times) {
  f("others_s", times.others, kept_seconds_codec{});
  f("topics_s", times.topics, kept_seconds_codec{});
});

}  // namespace

duration object_times::of(std::string_view topic) const {
  const auto at = topics.find(topic);
  return at == topics.end() ? others : at->second;
}

duration object_times::longest() const {
  duration most = others;
  for (const auto& [topic, time] : topics) most = std::max(most, time);
  return most;
}

object_times times_of(const keep_rules& rules) {
  object_times times{rules.others().longest()};
  for (const auto& [topic, time] : rules.topics()) times.topics[topic] = time.longest();
  return times;
}

std::string times_text(const object_times& times) {
  return json_text(object_times_json.write(times)) + "\n";
}

object_times parse_times(std::string_view text) {
  object_times times;
  return object_times_json.read(parse_json(text), times) ? times : object_times{keep_forever};
}

duration expiry::time_of(const ulid& cluster, std::string_view topic) const {
  const auto old = restored_.find(cluster);
  duration most{};
  for (const object_times& ours : ours_) {
    if (old == restored_.end() || old->second.empty() || ours.topics.contains(topic)) {
      most = std::max(most, ours.of(topic));
      continue;
    }
    for (const object_times& theirs : old->second) {
      const bool has_rule = theirs.topics.contains(topic);
      most = std::max({most, theirs.of(topic), has_rule ? duration() : ours.others});
    }
    // A more recent adopted cluster may have extended the topic's retention period.
    for (const auto& [other, all] : restored_) {
      for (const object_times& theirs : all) {
        if (other > cluster && theirs.topics.contains(topic))
          most = std::max(most, theirs.of(topic));
      }
    }
  }
  return most;
}

duration expiry::longest(const ulid& cluster) const {
  duration most{};
  for (const object_times& ours : ours_) most = std::max(most, ours.longest());
  if (!restored_.contains(cluster)) return most;
  for (const auto& [other, all] : restored_) {
    for (const object_times& theirs : all) most = std::max(most, theirs.longest());
  }
  return most;
}

duration expiry::time_of(const stored_object& object) const {
  if (object.topics.empty()) return longest(object.cluster);
  if (!last_ || last_->cluster != object.cluster || last_->topics != object.topics) {
    duration most{};
    for (const std::string& topic : object.topics) {
      most = std::max(most, time_of(object.cluster, topic));
    }
    last_ = last_result{object.cluster, object.topics, most};
  }
  return last_->time;
}

bool expiry::is_past(const stored_object& object, wall_time now) const {
  const std::int64_t before = unix_ms(now - time_of(object));
  return before > 0 && object.name.where.window < static_cast<std::uint64_t>(before) / window_ms;
}

std::uint64_t expiry::first_kept_day(const ulid& cluster, wall_time now) const {
  const std::int64_t before = unix_ms(now - longest(cluster));
  return before > 0 ? day_of(static_cast<std::uint64_t>(before) / window_ms) : 0;
}

std::vector<std::string> expiry::topics_with_rules() const {
  std::vector<std::string> topics;
  for (const object_times& ours : ours_) {
    for (const auto& [topic, time] : ours.topics) topics.push_back(topic);
  }
  return topics;
}

}  // namespace oklog::bucket
