#include "features/bucket/node/shorter_times.h"

#include <map>

#include "node/notices.h"
#include "oklog/store/keep_rules.h"

namespace oklog::node {
namespace {

struct shortened_time {
  duration from{};
  duration to{};
  std::uint64_t deleted = 0;
};

// Pass an empty topic to get the period for topics without a rule.
duration time_of_topic(const bucket::expiry& times, const ulid& cluster, const std::string& topic) {
  bucket::stored_object alone;
  alone.cluster = cluster;
  alone.topics = {topic};
  return times.time_of(alone);
}

// Returns the topic whose former rule must be restored to keep this object as long as before, or ""
// if the former -bucket.keep must be restored.
std::string topic_to_restore(const bucket::stored_object& object, const bucket::expiry& before,
                             const keep_rules& rules) {
  const duration kept = before.time_of(object);
  const bool by_default = time_of_topic(before, object.cluster, "") == kept;
  // An object that is in no manifest yet is assumed to contain every topic.
  std::vector<std::string> topics = object.topics;
  if (topics.empty()) topics = before.topics_with_rules();
  for (const std::string& topic : topics) {
    if (time_of_topic(before, object.cluster, topic) != kept) continue;
    if (rules.topics().contains(topic) || !by_default) return topic;
  }
  return "";
}

}  // namespace

std::vector<api::notice> shorter_time_notices(const std::vector<bucket::object_ptr>& objects,
                                              const bucket::expiry& before,
                                              const bucket::expiry& after, wall_time when,
                                              const keep_rules& rules) {
  std::map<std::string, shortened_time> by_topic;
  const bucket::stored_object* last = nullptr;  // Adjacent objects mostly have the same topics.
  std::string topic;
  for (const bucket::object_ptr& object : objects) {
    const shortened_time time{before.time_of(*object), after.time_of(*object)};
    if (time.to >= time.from) continue;
    if (last == nullptr || last->cluster != object->cluster || last->topics != object->topics) {
      topic = topic_to_restore(*object, before, rules);
    }
    last = object.get();
    by_topic.try_emplace(topic, time).first->second.deleted += after.is_past(*object, when) ? 1 : 0;
  }
  std::vector<api::notice> all;
  for (const auto& [name, time] : by_topic) {
    api::notice::value_map values{{"from", format_long_duration(time.from)},
                                  {"to", format_long_duration(time.to)},
                                  {"when", format_whole_seconds(when)},
                                  {"n", std::to_string(time.deleted)}};
    if (name.empty()) {
      all.push_back(make_notice("bucket_time_shortened", std::move(values)));
      continue;
    }
    const keep_time undoing{rules.of(name).disk, time.from};
    values.insert({{"topic", name}, {"command", keep_command(name, undoing)}});
    all.push_back(make_notice("keep_deletes_objects_soon", std::move(values)));
  }
  return all;
}

}  // namespace oklog::node
