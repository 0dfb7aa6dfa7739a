#include "features/bucket/node/copy_ledger.h"

#include "oklog/base/invariant.h"

namespace oklog::node {
namespace {

// This must exceed the one-minute interval at which retention calls may_delete().
constexpr duration asked_for_lasts = std::chrono::minutes(3);

}  // namespace

bucket::object_name copy_ledger::plain_name(const catalogue_partition& p) {
  return bucket::name_object(p.where, p.digest, p.labels.value_or(set_digest{}));
}

bucket::contents_ptr copy_ledger::fresh() const {
  return cluster_ == index_.cluster() ? index_.fresh() : nullptr;
}

// Returns the object that was built from the partition's segments, or null. An object with lost
// records is returned only if the partition is damaged and the bucket has no complete object.
const copy_ledger::merged_object* copy_ledger::merged_of(const catalogue_partition& p) const {
  const auto at = merged_.find(plain_name(p));
  if (at == merged_.end()) return nullptr;
  if (at->second.lost_records == 0) return &at->second;
  const bucket::contents_ptr known = index_.current();
  const bool has_whole = at->second.name != at->first && known && known->object(at->first) &&
                         fault_of(at->first) == object_fault::none;
  return p.damaged && !has_whole ? &at->second : nullptr;
}

bucket::object_name copy_ledger::name_of(const catalogue_partition& p) const {
  const merged_object* merged = merged_of(p);
  return merged != nullptr ? merged->name : plain_name(p);
}

bool copy_ledger::is_listed(const bucket::contents& known, const catalogue_partition& p) const {
  const bucket::object_name name = name_of(p);
  const bucket::object_ptr object = known.object(name);
  if (!object || !object->listed || fault_of(name) != object_fault::none) return false;
  const merged_object* merged = merged_of(p);
  return merged == nullptr || object->lost_records >= merged->lost_records;
}

bool copy_ledger::has(const catalogue_partition& p) const {
  const bucket::contents_ptr known = fresh();
  return known && is_listed(*known, p);
}

bool copy_ledger::read_after_hold(const sighting& seen) const {
  return seen.listed_since && seen.footer_read &&
         *seen.footer_read >= *seen.listed_since + times_.hold;
}

// Implements rule B3. The waiting period starts with the manifest rather than the upload, because
// other nodes discover an old day's objects only through its manifest.
bool copy_ledger::may_delete(const catalogue_partition& p) const {
  asked_for_[p.where] = clock_.boot();
  if (!has(p)) return false;
  const auto seen = sightings_.find(name_of(p));
  INVARIANT(index_.fresh() && fault_of(name_of(p)) == object_fault::none,
            "B3: a partition leaves the disk only if a recent listing has a sound object");
  INVARIANT(seen == sightings_.end() || !read_after_hold(seen->second) ||
                clock_.boot() - *seen->second.listed_since >= times_.hold,
            "B3: a partition leaves the disk only after the hold time");
  return seen != sightings_.end() && read_after_hold(seen->second) &&
         clock_.boot() - *seen->second.footer_read <= times_.hold;
}

bool copy_ledger::day_is_listed(std::uint64_t window) const {
  const bucket::contents_ptr known = fresh();
  const std::uint64_t day = bucket::day_of(window);
  const auto since = days_listed_since_.find(day);
  return known && known->has_manifest(day) && since != days_listed_since_.end() &&
         clock_.boot() - since->second >= times_.hold;
}

void copy_ledger::observe(const std::vector<catalogue_partition>& held) {
  const boot_time now = clock_.boot();
  if (std::exchange(cluster_, index_.cluster()) != index_.cluster()) {
    sightings_.clear();
    distrusted_.clear();
    days_listed_since_.clear();
  }
  std::set<bucket::object_name> names;
  for (const catalogue_partition& p : held) {
    names.insert(plain_name(p));
    names.insert(name_of(p));
  }
  const auto not_held = [&names](const auto& entry) { return !names.contains(entry.first); };
  std::erase_if(sightings_, not_held);
  std::erase_if(merged_, not_held);
  std::erase_if(distrusted_, [&names](const auto& name) { return !names.contains(name); });
  std::erase_if(asked_for_, [now](const auto& ask) { return now - ask.second > asked_for_lasts; });
  const bucket::contents_ptr known = fresh();
  if (!known) return;
  observe_days(*known);
  for (const catalogue_partition& p : held) {
    distrust_if_unreadable(*known, p);
    const bucket::object_name name = name_of(p);
    sighting& seen = sightings_[name];
    if (!is_listed(*known, p)) {
      seen.listed_since.reset();
    } else if (!seen.listed_since) {
      seen.listed_since = now;
    }
    const bool vanished = seen.footer_read && !read_lately(name) && !known->object(name);
    REACHED_IF(vanished, "an object vanished after a store had read its footer");
    if (vanished) note_fault(name, object_fault::gone);
  }
}

// Handles a store that could not read any of a partition and uploaded the damaged file, which has
// the same name and footer as an intact replica. The manifest still reports lost records after the
// object is replaced, so `distrusted_` stops this store from replacing it again and again.
void copy_ledger::distrust_if_unreadable(const bucket::contents& known,
                                         const catalogue_partition& p) {
  if (p.damaged) return;
  const bucket::object_ptr object = known.object(name_of(p));
  if (!object || object->lost_records == 0 || object->lost_records < object->digest.count) return;
  if (distrusted_.insert(object->name).second) note_fault(object->name, object_fault::damaged);
}

void copy_ledger::observe_days(const bucket::contents& known) {
  std::erase_if(days_listed_since_,
                [&known](const auto& d) { return !known.has_manifest(d.first); });
  const bucket::stored_cluster* own = known.cluster(cluster_);
  if (own == nullptr) return;
  for (const auto& [number, day] : own->days) {
    if (day->has_manifest()) days_listed_since_.try_emplace(number, clock_.boot());
  }
}

void copy_ledger::note_merged(const catalogue_partition& p, const bucket::object_name& name,
                              std::uint64_t lost_records) {
  INVARIANT(name.where == p.where, "B1: an object holds the lines of one partition");
  merged_[plain_name(p)] = {name, lost_records};
}

std::map<bucket::object_name, std::uint64_t> copy_ledger::lost_records() const {
  std::map<bucket::object_name, std::uint64_t> lost;
  for (const auto& [plain, merged] : merged_) {
    if (merged.lost_records > 0) lost.emplace(merged.name, merged.lost_records);
  }
  return lost;
}

void copy_ledger::note_footer(const bucket::object_name& name) {
  sighting& seen = sightings_[name];
  seen.footer_read = clock_.boot();
  if (seen.fault == object_fault::gone) seen.fault = object_fault::none;
}

void copy_ledger::note_upload(const bucket::object_name& name) {
  sightings_[name] = {std::nullopt, clock_.boot(), object_fault::none};
}

void copy_ledger::note_fault(const bucket::object_name& name, object_fault fault) {
  sightings_[name] = {std::nullopt, std::nullopt, fault};
}

object_fault copy_ledger::fault_of(const bucket::object_name& name) const {
  const auto seen = sightings_.find(name);
  return seen == sightings_.end() ? object_fault::none : seen->second.fault;
}

bool copy_ledger::read_lately(const bucket::object_name& name) const {
  const auto seen = sightings_.find(name);
  return seen != sightings_.end() && seen->second.footer_read &&
         clock_.boot() - *seen->second.footer_read <= times_.listing_age_max();
}

bool copy_ledger::needs_reading(const bucket::object_name& name, bool about_to_go) const {
  const auto at = sightings_.find(name);
  if (at == sightings_.end() || !at->second.footer_read) return true;
  const sighting& seen = at->second;
  // If the manifest omits the object, its footer may have been damaged since this store read it.
  if (!seen.listed_since && day_is_listed(name.where.window)) {
    return clock_.boot() - *seen.footer_read >= times_.hold;
  }
  const bool held = seen.listed_since && clock_.boot() - *seen.listed_since >= times_.hold;
  return about_to_go && held && (!read_after_hold(seen) || !read_lately(name));
}

bool copy_ledger::is_asked_for(const partition& where) const {
  return asked_for_.contains(where);
}

}  // namespace oklog::node
