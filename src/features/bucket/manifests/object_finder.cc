#include "features/bucket/manifests/object_finder.h"

#include <algorithm>

namespace oklog::bucket {

void object_finder::tally::add(const std::string& name) {
  if (count++ == 0) first = name;
}

std::string object_finder::tally::names() const {
  return count == 1 ? first : first + " and " + std::to_string(count - 1) + " more";
}

found_objects object_finder::find() {
  for (const stored_cluster& cluster : clusters_) {
    add_cluster(cluster, own_ && &cluster == &clusters_.front());
    note_restores(cluster);
  }
  auto& objects = found_.objects;
  std::stable_sort(objects.begin(), objects.end(),
                   [](const object_ptr& a, const object_ptr& b) { return a->name < b->name; });
  // A cluster and a cluster that it has adopted may have uploaded the same lines.
  const auto same = [](const object_ptr& a, const object_ptr& b) { return a->name == b->name; };
  objects.erase(std::unique(objects.begin(), objects.end(), same), objects.end());

  if (begin_ != ~0ULL && what_.unadopted_before == 0) since_ = std::max(since_, begin_);
  if (since_ > what_.from) found_.covered.since = start_of_window(since_);
  write_sentences();
  return std::move(found_);
}

void object_finder::add_cluster(const stored_cluster& cluster, bool own) {
  const auto end = cluster.days.upper_bound(day_of(what_.to));
  for (auto at = cluster.days.lower_bound(day_of(what_.from)); what_.from <= what_.to && at != end;
       ++at) {
    add_day(cluster.id, *at->second);
  }
  const manifest_origin origin = cluster.origin();
  const auto last = cluster.last_listed_day();
  std::uint64_t first = origin.begin();
  for (const auto& [number, day] : cluster.days) {
    // If no manifest is readable, start at the first damaged one, so that its day is reported.
    if (first == ~0ULL && !day->manifests.empty()) first = number;
  }
  if (first != ~0ULL) {
    begin_ = std::min(begin_, first * windows_in_day);
    const std::uint64_t on_disks_from = (what_.listed_before + windows_in_day - 1) / windows_in_day;
    miss_manifests(cluster, first, own ? on_disks_from : last.value_or(0) + 1);
  } else if (own) {
    begin_ = std::min(begin_, what_.listed_before);
  } else if (!cluster.days.empty() && !cluster.days.begin()->second->objects.empty()) {
    begin_ = std::min(begin_, cluster.days.begin()->second->objects.front().name.where.window);
  }
  since_ = std::max(since_, origin.expired_before * windows_in_day);
  note_since(cluster, own ? without_former_hours(origin.since) : origin.since);

  const auto continues_it = [&](const stored_cluster& other) {
    return std::any_of(other.lives.begin(), other.lives.end(),
                       [&](const adopted_cluster& life) { return life.cluster == cluster.id; });
  };
  if (own_ || std::any_of(clusters_.begin(), clusters_.end(), continues_it)) return;
  const std::uint64_t complete_before = last ? (*last + 1) * windows_in_day : what_.from;
  if (what_.to < complete_before) return;
  const wall_time until = start_of_window(complete_before);
  found_.until = std::min(found_.until.value_or(until), until);
}

void object_finder::add_day(const ulid& cluster, const stored_day& day) {
  for (const seen_object& seen : day.objects) {
    if (wants(seen.name) && day.is_needed(seen.name)) add_object(day.describe(cluster, seen));
  }
  if (!day.named) return;
  if (day.named->gap == manifest_gap::open) days_with_gap_.add(format_day(day.day));
  if (day.named->gap == manifest_gap::accepted) accepted_days_.add(format_day(day.day));
  for (const manifest_entry& entry : day.named->entries) {
    if (wants(entry.object.name) && wants(entry.object)) add_entry(day, entry);
  }
}

void object_finder::add_entry(const stored_day& day, const manifest_entry& entry) {
  const stored_object& object = entry.object;
  if (entry.state == object_state::expired) {
    since_ = std::max(since_, object.name.where.window + 1);
    return;
  }
  const bool gone = entry.state == object_state::live && day.seen(object.name) == nullptr;
  const bool given_up = entry.state == object_state::given_up && day.is_marked(entry);
  const bool incomplete = entry.state == object_state::live && object.lost_records > 0;
  if (!gone && !given_up && !incomplete) return;
  if (what_.on_disk && what_.on_disk(object) && !incomplete) return;
  if (gone) lost_objects_.add(object.key());
  if (given_up) accepted_objects_.add(object.key());
  if (!incomplete) return;
  std::string sentence = std::to_string(object.lost_records) + " lines of partition " +
                         format(object.name.where) +
                         " were damaged before they were uploaded to the bucket";
  if (entry.lost_records_accepted) {
    found_.covered.given_up.push_back({gap_kind::lost, std::move(sentence)});
  } else {
    found_.covered.add_missing(gap_kind::lost, std::move(sentence));
  }
}

void object_finder::add_object(object_ptr object) {
  if (!wants(*object) || (what_.on_disk && what_.on_disk(*object))) return;
  found_.objects.push_back(std::move(object));
}

void object_finder::miss_manifests(const stored_cluster& cluster, std::uint64_t from_day,
                                   std::uint64_t before_day) {
  const std::uint64_t end = std::min(before_day, day_of(what_.to) + 1);
  for (std::uint64_t number = std::max(from_day, day_of(what_.from)); number < end; ++number) {
    const day_ptr day = cluster.day(number);
    if (day && day->has_manifest()) continue;
    std::string name = format_day(number);
    for (std::size_t i = 0; day && i < day->manifests.size(); ++i) {
      const std::optional<error>& why = day->manifests[i].unreadable;
      if (why) name.append(" (").append(why->what).append(")");
    }
    unlisted_days_.add(name);
  }
}

// Reports the lines that an adopted cluster had not uploaded before it was lost. Adopting the
// cluster counts as accepting this loss.
void object_finder::note_restores(const stored_cluster& cluster) {
  for (const adopted_cluster& life : cluster.lives) {
    const auto old = std::find_if(clusters_.begin(), clusters_.end(),
                                  [&](const stored_cluster& c) { return c.id == life.cluster; });
    const auto newest = old == clusters_.end() ? std::nullopt : old->newest_window();
    if (!life.restored || !newest || what_.to <= *newest) continue;
    if (what_.from > static_cast<std::uint64_t>(unix_ms(life.adopted)) / window_ms) continue;
    std::string text = "the lines that cluster " + format(life.cluster);
    if (life.cluster == what_.backup_cluster && what_.backup_ms > 0) {
      if (what_.to < static_cast<std::uint64_t>(what_.backup_ms) / window_ms) continue;
      text += " received after its backup at " +
              format_whole_seconds(from_unix_ms(what_.backup_ms)) +
              " are missing, unless it had uploaded them";
    } else {
      text += " had not uploaded are missing, unless they were restored from a backup";
    }
    text += ". Its last partition in the bucket ends at " +
            format_rfc3339(start_of_window(*newest + 1));
    found_.covered.given_up.push_back({gap_kind::lost, std::move(text)});
  }
}

// A cluster's first manifest counts all hours that have left the disks as never uploaded, but they
// may have been uploaded under a former ID. The roster still reports any that were discarded.
topic_floors object_finder::without_former_hours(const topic_floors& since) const {
  std::uint64_t before = what_.unadopted_before;
  for (const adopted_cluster& life : clusters_.front().lives) {
    const auto former = std::ranges::find(clusters_, life.cluster, &stored_cluster::id);
    if (life.restored || former == clusters_.end()) continue;
    // A partition leaves the disks only after its day has a manifest (rule B4).
    if (const auto day = former->last_listed_day()) {
      before = std::max(before, (*day + 1) * windows_in_day);
    }
  }
  const auto remaining = [before](std::uint64_t window) { return window > before ? window : 0; };
  topic_floors::by_topic named = since.named();
  for (auto& [topic, window] : named) window = remaining(window);
  return topic_floors(remaining(since.others()), std::move(named));
}

// Raises `since_` to the latest retention cutoff of the requested topics. The default cutoff counts
// too, unless the query appears to select only topics that have their own cutoff.
void object_finder::note_since(const stored_cluster& cluster, const topic_floors& since) {
  bool wants_others = true;
  for (const auto& [topic, window] : since.named()) {
    if (what_.topic && !what_.topic(topic)) continue;
    since_ = std::max(since_, window);
    wants_others = !what_.topic;
  }
  if (since.others() <= std::max(since_, what_.from)) return;
  const auto is_other = [&](const std::string& topic) {
    return !since.named().contains(topic) && what_.topic(topic);
  };
  for (const auto& [number, day] : cluster.days) {
    for (std::size_t i = 0; !wants_others && day->named && i < day->named->entries.size(); ++i) {
      const shared_topics& topics = day->named->entries[i].object.topics;
      wants_others = std::any_of(topics.begin(), topics.end(), is_other);
    }
  }
  if (wants_others) since_ = since.others();
}

void object_finder::write_sentences() {
  coverage& covered = found_.covered;
  if (unlisted_days_.count > 0) {
    covered.add_missing(gap_kind::unreadable, "the bucket has no readable daily object list for " +
                                                  unlisted_days_.names());
  }
  const std::string gap =
      "objects may be missing because the bucket has lost the daily object list for ";
  if (days_with_gap_.count > 0) covered.add_missing(gap_kind::lost, gap + days_with_gap_.names());
  if (accepted_days_.count > 0)
    covered.given_up.push_back({gap_kind::lost, gap + accepted_days_.names()});
  const std::string lost = "the bucket has lost ";
  if (lost_objects_.count > 0) covered.add_missing(gap_kind::lost, lost + lost_objects_.names());
  if (accepted_objects_.count > 0)
    covered.given_up.push_back({gap_kind::lost, lost + accepted_objects_.names()});
}

bool object_finder::wants(const object_name& name) const {
  return what_.from <= name.where.window && name.where.window <= what_.to;
}

bool object_finder::wants(const stored_object& object) {
  if (!what_.topic || !object.listed) return true;
  const auto [at, is_new] = wanted_topics_.try_emplace(&object.topics.all(), false);
  if (is_new)
    at->second = std::any_of(object.topics.begin(), object.topics.end(), std::cref(what_.topic));
  return at->second;
}

}  // namespace oklog::bucket
