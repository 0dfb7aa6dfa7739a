#include "features/bucket/manifests/stored_day.h"

#include <algorithm>

namespace oklog::bucket {
namespace {

bool names_successor(const manifest_entry& entry) {
  return entry.state == object_state::merged ||
         (entry.state == object_state::erased && entry.merged_into != ulid());
}

// Follows a chain of replacements to its end. Returns null if the chain is broken or circular.
const manifest_entry* last_successor(const stored_day& day, const manifest_entry& first) {
  const manifest_entry* at = &first;
  for (std::size_t steps = 0; at != nullptr && names_successor(*at); ++steps) {
    if (steps == day.named->entries.size()) return nullptr;
    at = day.entry({at->object.name.where, at->merged_into});
  }
  return at;
}

}  // namespace

bool stored_day::has_manifest() const {
  return !manifests.empty() &&
         std::none_of(manifests.begin(), manifests.end(), [](const seen_manifest& manifest) {
           return manifest.unreadable.has_value();
         });
}

const seen_object* stored_day::seen(const object_name& name) const {
  const auto at = std::partition_point(objects.begin(), objects.end(),
                                       [&](const seen_object& o) { return o.name < name; });
  return at != objects.end() && at->name == name ? &*at : nullptr;
}

const manifest_entry* stored_day::entry(const object_name& name) const {
  return named ? named->find(name) : nullptr;
}

bool stored_day::is_marked(const manifest_entry& entry) const {
  if (entry.state == object_state::live) return false;
  const seen_object* object = seen(entry.object.name);
  if (object == nullptr || !entry.marked) return true;
  // An erased object must be deleted even if its timestamp is wrongly later than `entry.marked`.
  return object->modified <= *entry.marked ||
         (object->misdated && entry.state == object_state::erased);
}

const manifest_entry* stored_day::successor_object_of(const manifest_entry& merged) const {
  const manifest_entry* last = last_successor(*this, merged);
  const bool lives = last != nullptr && last->state == object_state::live;
  return lives && seen(last->object.name) != nullptr ? last : nullptr;
}

bool stored_day::is_orphan(const manifest_entry& entry) const {
  if (!names_successor(entry) || successor_object_of(entry) != nullptr) return false;
  const manifest_entry* last = last_successor(*this, entry);
  if (last == nullptr) return true;
  // The replacement of an erased object may have fewer topics, so it may expire earlier.
  if (entry.state == object_state::erased && last->state == object_state::expired) return false;
  return last->state != object_state::erased;
}

bool stored_day::is_needed(const object_name& name) const {
  if (seen(name) == nullptr) return false;
  const manifest_entry* in_manifest = entry(name);
  return in_manifest == nullptr || is_orphan(*in_manifest) || !is_marked(*in_manifest);
}

object_ptr stored_day::describe(const ulid& cluster, const seen_object& object) const {
  const manifest_entry* in_manifest = entry(object.name);
  const bool live = in_manifest != nullptr && in_manifest->state == object_state::live;
  if (live && in_manifest->object.bytes == object.bytes) return {named, &in_manifest->object};
  auto described = std::make_shared<stored_object>(live ? in_manifest->object : stored_object());
  described->cluster = cluster;
  described->name = object.name;
  described->bytes = object.bytes;
  return described;
}

}  // namespace oklog::bucket
