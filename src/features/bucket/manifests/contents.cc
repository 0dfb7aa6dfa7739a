#include "features/bucket/manifests/contents.h"

#include <algorithm>

#include "features/bucket/manifests/object_finder.h"

namespace oklog::bucket {

contents::contents(std::vector<stored_cluster> clusters, bool own, std::vector<ulid> strangers)
    : clusters_(std::move(clusters)),
      own_(own && !clusters_.empty()),
      strangers_(std::move(strangers)) {
  for (const stored_cluster& c : clusters_)
    weeks_.insert(weeks_.end(), c.weeks.begin(), c.weeks.end());
  std::stable_sort(weeks_.begin(), weeks_.end(),
                   [](const stored_week& a, const stored_week& b) { return a.name < b.name; });
  if (!own_) return;
  const manifest_origin origin = clusters_.front().origin();
  if (origin.first_day != manifest_origin().first_day) first_day_ = origin.begin();
}

found_objects contents::find(const wanted_hours& what) const {
  return object_finder(clusters_, own_, what).find();
}

day_ptr contents::own_day(std::uint64_t day) const {
  return own_ ? clusters_.front().day(day) : nullptr;
}

object_ptr contents::object(const object_name& name) const {
  const day_ptr day = own_day(day_of(name.where.window));
  const seen_object* seen = day ? day->seen(name) : nullptr;
  if (seen == nullptr) return nullptr;
  auto described = std::make_shared<stored_object>(*day->describe(clusters_.front().id, *seen));
  described->listed = described->listed && day->has_manifest();
  described->modified = seen->modified;
  return described;
}

std::vector<object_ptr> contents::objects_of(const partition& where) const {
  std::vector<object_ptr> found;
  const day_ptr day = own_day(day_of(where.window));
  if (!day) return found;
  for (const seen_object& seen : day->objects) {
    if (seen.name.where == where) found.push_back(object(seen.name));
  }
  return found;
}

bool contents::has_manifest(std::uint64_t day) const {
  const day_ptr known = own_day(day);
  return known && known->has_manifest();
}

std::optional<std::uint64_t> contents::first_day() const {
  return first_day_;
}

std::uint64_t contents::adopted_before() const {
  std::uint64_t before = 0;
  for (const stored_cluster& c : clusters_) {
    if (own_ && &c == &clusters_.front()) continue;
    if (const auto window = c.newest_window()) before = std::max(before, *window + 1);
    if (const auto day = c.last_listed_day())
      before = std::max(before, (*day + 1) * windows_in_day);
  }
  return before;
}

content_totals contents::totals() const {
  content_totals all;
  for (const stored_week& week : weeks_) all.bytes += week.bytes;
  for (const stored_cluster& c : clusters_) {
    for (const auto& [number, day] : c.days) {
      for (const seen_manifest& manifest : day->manifests) all.bytes += manifest.bytes;
      for (const seen_object& object : day->objects) {
        const std::uint64_t window = object.name.where.window;
        ++all.objects;
        all.archived += object.archived ? 1 : 0;
        all.bytes += object.bytes;
        all.oldest_window = std::min(all.oldest_window.value_or(window), window);
        all.newest_window = std::max(all.newest_window.value_or(window), window);
      }
    }
  }
  return all;
}

bool contents::is_archived(std::string_view key) const {
  const auto name = parse_object_key(key);
  const stored_cluster* owner = cluster(cluster_of(key).value_or(ulid()));
  const day_ptr day = name && owner != nullptr ? owner->day(day_of(name->where.window)) : nullptr;
  const seen_object* seen = day ? day->seen(*name) : nullptr;
  return seen != nullptr && seen->archived;
}

const stored_cluster* contents::cluster(const ulid& id) const {
  const auto at = std::find_if(clusters_.begin(), clusters_.end(),
                               [&](const stored_cluster& c) { return c.id == id; });
  return at == clusters_.end() ? nullptr : &*at;
}

}  // namespace oklog::bucket
