#include "oklog/bucket/stored_day.h"

#include <algorithm>

namespace oklog::bucket {

bool stored_day::has_list() const {
  return !lists.empty() && std::none_of(lists.begin(), lists.end(), [](const seen_list& list) {
    return list.unreadable.has_value();
  });
}

const seen_object* stored_day::seen(const object_name& name) const {
  const auto at = std::partition_point(objects.begin(), objects.end(),
                                       [&](const seen_object& o) { return o.name < name; });
  return at != objects.end() && at->name == name ? &*at : nullptr;
}

const list_entry* stored_day::entry(const object_name& name) const {
  return named ? named->find(name) : nullptr;
}

bool stored_day::is_marked(const list_entry& entry) const {
  if (entry.state == object_state::live) return false;
  const seen_object* object = seen(entry.object.name);
  return object == nullptr || !entry.marked || object->modified <= *entry.marked;
}

const list_entry* stored_day::heir_of(const list_entry& merged) const {
  const list_entry* at = &merged;
  for (std::size_t steps = 0; at != nullptr && at->state == object_state::merged; ++steps) {
    if (steps == named->entries.size()) return nullptr;
    at = entry({at->object.name.where, at->merged_into});
  }
  const bool lives = at != nullptr && at->state == object_state::live;
  return lives && seen(at->object.name) != nullptr ? at : nullptr;
}

object_ptr stored_day::describe(const ulid& cluster, const seen_object& object) const {
  const list_entry* in_list = entry(object.name);
  const bool live = in_list != nullptr && in_list->state == object_state::live;
  if (live && in_list->object.bytes == object.bytes) return {named, &in_list->object};
  auto described = std::make_shared<stored_object>(live ? in_list->object : stored_object());
  described->cluster = cluster;
  described->name = object.name;
  described->bytes = object.bytes;
  return described;
}

}  // namespace oklog::bucket
