#include "features/bucket/manifests/garbage.h"

#include <algorithm>

#include "oklog/base/invariant.h"
#include "oklog/store/keep_rules.h"

namespace oklog::bucket {
namespace {

bool has_nothing_left(const stored_day& day) {
  const auto live = [](const manifest_entry& e) { return e.state == object_state::live; };
  return day.objects.empty() && day.has_manifest() && day.named &&
         std::none_of(day.named->entries.begin(), day.named->entries.end(), live);
}

// Returns true if a manifest that marks this day as expired is old enough for all nodes to see it.
bool is_known_to_be_over(const stored_cluster& cluster, std::uint64_t day,
                         const garbage_rules& rules) {
  for (auto at = cluster.days.upper_bound(day); at != cluster.days.end(); ++at) {
    for (const seen_manifest& manifest : at->second->manifests) {
      if (manifest.content && manifest.content->origin.expired_before > day &&
          rules.bucket_now - manifest.modified >= rules.times.hold) {
        return true;
      }
    }
  }
  return false;
}

void add_marked_objects(std::vector<garbage>& found, const stored_day& day,
                        const garbage_rules& rules) {
  for (const manifest_entry& entry : day.named->entries) {
    if (!entry.marked || !day.is_marked(entry) || day.seen(entry.object.name) == nullptr) continue;
    wall_time marked = *entry.marked;
    if (entry.state == object_state::erased && marked > rules.bucket_now) {
      // The bucket's clock must have been ahead, so limit `marked` to the manifest's timestamp.
      for (const seen_manifest& manifest : day.manifests) {
        if (!manifest.replaced() && manifest.content == day.named)
          marked = std::min(marked, manifest.modified);
      }
    }
    INVARIANT(entry.state != object_state::live, "B9: a live object is never deleted");
    const duration waited = rules.bucket_now - marked;
    if (entry.state == object_state::expired && waited >= rules.times.hold &&
        rules.is_past(entry.object)) {
      found.push_back({entry.object.key()});
    }
    const bool due = (entry.state == object_state::merged && waited >= rules.times.day()) ||
                     (entry.state == object_state::erased && waited >= rules.times.erased_stays());
    if (!due || day.is_orphan(entry)) continue;
    const manifest_entry* successor_object = day.successor_object_of(entry);
    INVARIANT(successor_object != &entry, "B9: an object is not its own replacement");
    found.push_back({entry.object.key()});
    if (successor_object != nullptr)
      found.back().successor_object = object_ptr(day.named, &successor_object->object);
  }
}

}  // namespace

std::vector<garbage> garbage_of(const stored_cluster& cluster, const stored_day& day,
                                const garbage_rules& rules) {
  std::vector<garbage> found;
  if (!day.has_manifest() || !day.named) return found;
  add_marked_objects(found, day, rules);
  const bool over = has_nothing_left(day) && is_known_to_be_over(cluster, day.day, rules);
  INVARIANT(!over || day.objects.empty(), "B5: a day keeps its list while it has objects");
  // Delete the oldest first, so that a replaced manifest never outlives its replacement.
  for (std::size_t i = day.manifests.size(); i-- > 0;) {
    const wall_time replaced_at = day.manifests[i == 0 ? 0 : i - 1].modified;
    if (day.manifests[i].replaced() &&
        (over || rules.bucket_now - replaced_at >= rules.times.day())) {
      found.push_back({key_of(cluster.id, manifest_name{day.day, day.manifests[i].hash})});
    }
  }
  for (const seen_manifest& manifest : day.manifests) {
    if (over && !manifest.replaced())
      found.push_back({key_of(cluster.id, manifest_name{day.day, manifest.hash})});
  }
  return found;
}

bool has_expired(const stored_week& week, const contents& all) {
  const std::uint64_t first = week.name.week * days_in_week;
  const auto of_class = [&](const object_name& name) {
    return class_of(name.where) == week.name.of_class;
  };
  bool expired = false;
  for (const stored_cluster& cluster : all.clusters()) {
    const auto end = cluster.days.lower_bound(first + days_in_week);
    for (auto at = cluster.days.lower_bound(first); at != end; ++at) {
      const stored_day& day = *at->second;
      for (const seen_object& seen : day.objects) {
        const manifest_entry* entry = day.entry(seen.name);
        if (of_class(seen.name) && (entry == nullptr || !day.is_marked(*entry))) return false;
      }
      for (std::size_t i = 0; day.named && i < day.named->entries.size(); ++i) {
        const manifest_entry& entry = day.named->entries[i];
        expired |= of_class(entry.object.name) && entry.state == object_state::expired;
      }
    }
  }
  const stored_cluster* owner = all.cluster(week.cluster);
  return expired || (owner != nullptr && owner->origin().expired_before > first);
}

std::uint64_t first_needed_day(const stored_cluster& cluster, std::uint64_t first_kept_day) {
  const manifest_origin origin = cluster.origin();
  const std::uint64_t limit = std::min(first_kept_day, cluster.last_listed_day().value_or(0));
  std::uint64_t first = origin.begin();
  for (; first < limit; ++first) {
    const day_ptr day = cluster.day(first);
    if (!day || !has_nothing_left(*day)) break;
  }
  return first == origin.begin() ? origin.expired_before : first;
}

}  // namespace oklog::bucket
