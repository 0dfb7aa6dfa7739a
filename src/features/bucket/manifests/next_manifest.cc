#include "features/bucket/manifests/next_manifest.h"

#include <algorithm>

#include "oklog/base/invariant.h"

namespace oklog::bucket {
namespace {

using entries_by_name = std::map<object_name, manifest_entry>;

void set_state(manifest_entry& entry, object_state state) {
  entry.state = state;
  entry.merged_into = {};
  entry.marked.reset();
}

// Keeps every existing entry, even for a lost object, except for merged objects that have been
// deleted (rule B5).
entries_by_name carry_over(const stored_day& day) {
  entries_by_name entries;
  if (!day.named) return entries;
  for (manifest_entry entry : day.named->entries) {
    const bool there = day.seen(entry.object.name) != nullptr;
    if (entry.state == object_state::merged && !there) continue;
    if (there && day.is_orphan(entry)) {
      set_state(entry, object_state::live);
    } else if (entry.state == object_state::merged || entry.state == object_state::erased) {
      if (const manifest_entry* successor_object = day.successor_object_of(entry))
        entry.merged_into = successor_object->object.name.hash;
    }
    entries.emplace(entry.object.name, std::move(entry));
  }
  return entries;
}

void add_footers(entries_by_name& entries, const stored_day& day, const manifest_news& news) {
  for (const seen_object& seen : unread_objects(day)) {
    const auto footer = news.footers.find(seen.name);
    if (footer == news.footers.end()) continue;
    manifest_entry& entry = entries[seen.name];
    const std::uint64_t lost_records = entry.object.lost_records;
    const ulid free_of = entry.object.free_of;
    entry.object = footer->second;
    entry.object.free_of = free_of;
    entry.object.lost_records = lost_records;
    entry.object.listed = true;
    entry.object.modified = {};
    set_state(entry, object_state::live);
  }
  for (const auto& [name, count] : news.lost_records) {
    const auto at = entries.find(name);
    if (at == entries.end() || count <= at->second.object.lost_records) continue;
    at->second.object.lost_records = count;
    at->second.lost_records_accepted = false;
  }
}

// Marks an object as merged if another object contains all of its records (rule B9).
void mark_contained(entries_by_name& entries, const stored_day& day, const manifest_news& news) {
  for (const auto& [name, hash] : news.contained) {
    const auto part = entries.find(name);
    const auto whole = entries.find({name.where, hash});
    if (part == entries.end() || whole == entries.end() || part == whole) continue;
    if (part->second.state != object_state::live || whole->second.state != object_state::live ||
        day.seen(whole->first) == nullptr || news.damaged.contains(whole->first)) {
      continue;
    }
    // Keep the object live if marking it as merged would hide some of its `lost_records`.
    if (part->second.object.lost_records > whole->second.object.lost_records) continue;
    REACHED("an object was replaced by one that contains all its records");
    set_state(part->second, object_state::merged);
    part->second.merged_into = hash;
  }
}

// Marks objects as erased (rule E15). The same manifest may also mark a replacement as erased.
void mark_erased(entries_by_name& entries, const stored_day& day, const manifest_news& news) {
  std::vector<std::pair<manifest_entry*, manifest_entry*>> marks;
  for (const auto& [name, hash] : news.erased) {
    const auto old = entries.find(name);
    if (old == entries.end() || old->second.state > object_state::live) continue;
    const auto successor_object = entries.find({name.where, hash});
    const bool sound = successor_object != entries.end() && successor_object != old &&
                       successor_object->second.state == object_state::live &&
                       day.seen(successor_object->first) != nullptr &&
                       !news.damaged.contains(successor_object->first);
    if (sound || hash == ulid())
      marks.emplace_back(&old->second, sound ? &successor_object->second : nullptr);
  }
  for (const auto& [old, successor_object] : marks) {
    set_state(*old, object_state::erased);
    if (successor_object == nullptr) continue;
    old->merged_into = successor_object->object.name.hash;
    if (old->object.lost_records <= successor_object->object.lost_records) continue;
    successor_object->object.lost_records = old->object.lost_records;
    successor_object->lost_records_accepted = old->lost_records_accepted;
  }
}

// An object without a valid footer gets an entry only when it expires or its loss is accepted.
void mark_damaged(entries_by_name& entries, const stored_day& day, const manifest_news& news) {
  for (const seen_object& seen : unread_objects(day)) {
    if (!news.damaged.contains(seen.name)) continue;
    const auto known = entries.find(seen.name);
    manifest_entry entry = known != entries.end() ? known->second : manifest_entry();
    entry.object.cluster = news.cluster;
    entry.object.name = seen.name;
    if (!entry.object.listed) entry.object.bytes = seen.bytes;
    const bool past = news.age && news.age(entry.object) == object_age::past;
    if (!past && !news.accept_loss) continue;
    set_state(entry, past ? object_state::expired : object_state::given_up);
    entries[seen.name] = std::move(entry);
  }
}

// Updates the expiry state (rule B10). An expired object that has not been deleted yet becomes live
// again if its retention period is extended.
void mark_age(manifest_entry& entry, const stored_day& day, const manifest_news& news) {
  if (entry.state == object_state::erased && day.seen(entry.object.name) != nullptr) return;
  const object_age age = news.age ? news.age(entry.object) : object_age::unknown;
  if (entry.state != object_state::expired) {
    if (age == object_age::past) set_state(entry, object_state::expired);
  } else if (age == object_age::young && entry.object.listed &&
             day.seen(entry.object.name) != nullptr) {
    REACHED("an expired object became live again");
    set_state(entry, object_state::live);
  }
}

void accept_losses(manifest_entry& entry, const stored_day& day) {
  if (entry.state != object_state::live) return;
  if (entry.object.lost_records > 0) entry.lost_records_accepted = true;
  if (day.seen(entry.object.name) == nullptr) set_state(entry, object_state::given_up);
}

// Checks the ways in which an entry may differ from that of the previous list.
void check_next_manifest(const stored_day& day, const manifest_news& news,
                         const day_manifest& next) {
  std::map<object_name, const manifest_entry*> entries;
  for (const manifest_entry& entry : next.entries) {
    entries.emplace(entry.object.name, &entry);
    const manifest_entry* const old = day.entry(entry.object.name);
    INVARIANT(old == nullptr || entry.object.lost_records >= old->object.lost_records,
              "B5: a day list never hides lost records");
    if (old != nullptr && old->state == entry.state) continue;
    INVARIANT(entry.state != object_state::given_up || news.accept_loss,
              "B5: only an operator declares an object lost");
    INVARIANT(entry.state != object_state::expired || news.age(entry.object) == object_age::past,
              "B10: an object expires only after its retention period");
    INVARIANT(entry.state != object_state::merged || news.contained.contains(entry.object.name),
              "B9: an object is replaced only if another one contains its records");
    INVARIANT(entry.state != object_state::erased || news.erased.contains(entry.object.name),
              "E15: only an erasure marks an object as erased");
  }
  if (!day.named) return;
  INVARIANT(next.gap >= day.named->gap, "B5: a day list never forgets a gap");
  for (const manifest_entry& old : day.named->entries) {
    INVARIANT(entries.contains(old.object.name) ||
                  (old.state == object_state::merged && day.seen(old.object.name) == nullptr),
              "B5: a day list keeps the entries of the previous list");
  }
}

}  // namespace

std::vector<seen_object> unread_objects(const stored_day& day) {
  std::vector<seen_object> unread;
  for (const seen_object& seen : day.objects) {
    const manifest_entry* entry = day.entry(seen.name);
    const bool described =
        entry != nullptr && (entry->state == object_state::live ? entry->object.bytes == seen.bytes
                                                                : day.is_marked(*entry));
    if (!described) unread.push_back(seen);
  }
  return unread;
}

day_manifest next_manifest(const stored_day& day, const manifest_news& news) {
  day_manifest next;
  next.day = day.day;
  next.origin = news.origin;
  next.gap = news.gap ? manifest_gap::open : manifest_gap::none;
  if (day.named) {
    next.origin.add(day.named->origin);
    next.gap = std::max(next.gap, day.named->gap);
  }
  if (news.accept_loss && next.gap == manifest_gap::open) next.gap = manifest_gap::accepted;
  for (const seen_manifest& manifest : day.manifests) next.replaces.push_back(manifest.hash);
  REACHED_IF(std::ranges::count_if(day.manifests,
                                   [](const seen_manifest& list) { return !list.replaced(); }) > 1,
             "two stores wrote a day list at the same time");
  std::sort(next.replaces.begin(), next.replaces.end());

  entries_by_name entries = carry_over(day);
  add_footers(entries, day, news);
  mark_erased(entries, day, news);
  mark_contained(entries, day, news);
  mark_damaged(entries, day, news);
  for (auto& [name, entry] : entries) {
    if (const auto at = news.checked.find(name); at != news.checked.end()) {
      entry.object.free_of = at->second.free_of;
      entry.asked = at->second.asked;
    }
    mark_age(entry, day, news);
    if (news.accept_loss) accept_losses(entry, day);
    next.entries.push_back(std::move(entry));
  }
  if (checks_enabled) check_next_manifest(day, news, next);
  return next;
}

bool is_worth_writing(const stored_day& day, const day_manifest& next) {
  const auto current =
      std::count_if(day.manifests.begin(), day.manifests.end(),
                    [](const seen_manifest& manifest) { return !manifest.replaced(); });
  if (current != 1 || !day.has_manifest() || !day.named) return true;
  if (next.gap != day.named->gap) return true;
  // The oldest remaining day's manifest is rewritten immediately to record `expired_before`. Other
  // manifests pick up the new value when they are next written.
  if (next.origin.expired_before == day.day && day.named->origin.expired_before < day.day) {
    return true;
  }
  // The deletion of a merged object does not by itself justify a new manifest.
  std::vector<manifest_entry> before = day.named->entries;
  std::erase_if(before, [&](const manifest_entry& entry) {
    return entry.state == object_state::merged && day.seen(entry.object.name) == nullptr;
  });
  return next.entries != before;
}

}  // namespace oklog::bucket
