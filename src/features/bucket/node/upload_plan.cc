#include "features/bucket/node/upload_plan.h"

#include "features/bucket/node/turns.h"
#include "oklog/base/backoff.h"

namespace oklog::node {
namespace {

// This leaves time for an upload, a new manifest and the waiting period of rule B3, so that a
// partition with late lines can still be deleted from disk on schedule.
constexpr int holds_before_age = 4;

void add_to_backlog(upload_backlog& backlog, const catalogue_partition& p, bool overdue) {
  backlog.bytes += p.bytes;
  if (backlog.partitions++ == 0) backlog.oldest_window = p.where.window;
  if (overdue) ++backlog.overdue;
}

// Returns true if the manifests say that the object, or its whole day, has expired.
bool is_listed_as_expired(const bucket::index& index, const bucket::object_name& name) {
  const bucket::contents_ptr known = index.current();
  const bucket::stored_cluster* own = known ? known->cluster(index.cluster()) : nullptr;
  if (own == nullptr) return false;
  const std::uint64_t number = bucket::day_of(name.where.window);
  const bucket::day_ptr day = own->day(number);
  const bucket::manifest_entry* entry = day ? day->entry(name) : nullptr;
  if (entry != nullptr) return entry->state == bucket::object_state::expired;
  return number < own->origin().expired_before;
}

}  // namespace

upload_work upload_plan::next_work() {
  const store_catalogue held = context_.store.log().catalogue();
  ledger_.observe(held.partitions);
  std::erase_if(failures_, [&held](const auto& f) { return held.find(f.first) == nullptr; });
  const boot_time a_turn_ago = context_.env.clock.boot() - context_.options.timing.turn();
  std::erase_if(uploaded_, [a_turn_ago](const auto& u) { return u.second <= a_turn_ago; });
  upload_work work;
  const bucket::contents_ptr known = context_.index.current();
  if (!known) return work;
  std::map<partition, wish> wishes;
  for (const catalogue_partition& p : held.partitions) look_at(*known, p, work, wishes);
  wishes_ = std::move(wishes);
  return work;
}

void upload_plan::look_at(const bucket::contents& known, const catalogue_partition& p,
                          upload_work& work, std::map<partition, wish>& wishes) {
  const urgency u = urgency_of(p);
  if (u == urgency::none) {
    failures_.erase(p.where);
    return;
  }
  const bool going = u == urgency::about_to_go;
  const bucket::object_name name = ledger_.name_of(p);
  if (!is_missing(known, name, u)) {
    if (!ledger_.needs_reading(name, going)) {
      note_success(p.where);
    } else if (!is_paused(p.where)) {
      work.footers.push_back(name);
    }
    return;
  }
  if (!going && (p.releasing || uploaded_today(known, name))) return;
  add_to_backlog(work.backlog, p, ledger_.is_asked_for(p.where));
  if (!going && (!p.settled || p.unchecked)) return;
  const auto before = wishes_.find(p.where);
  const bool same = before != wishes_.end() && before->second.name == name;
  const wish w = same ? before->second : wish{name, context_.env.clock.boot()};
  wishes.emplace(p.where, w);
  // Pause between uploads, so that each late line does not cause another upload of the partition.
  if (uploaded_.contains(p.where) || is_paused(p.where)) return;
  if (is_our_turn(p, w)) work.uploads.push_back(p);
}

upload_plan::urgency upload_plan::urgency_of(const catalogue_partition& p) const {
  const bucket::timing& times = context_.options.timing;
  const wall_time end = bucket::start_of_window(p.where.window + 1);
  const duration age = context_.env.clock.now() - end;
  // A partition that has only erased records is not uploaded, because it is about to be removed.
  if (age < times.upload_after || p.digest.count == 0) return urgency::none;
  const store_log& log = context_.store.log();
  const keep_time keep = keep_time_of(p.topics, log.rules());
  if (keep.bucket == duration::zero()) return urgency::none;
  // Skip a partition that is so old that it would expire from the bucket immediately (rule B10).
  // While this store distrusts its clock, it accepts another store's decision that the object has
  // expired. It would otherwise keep uploading an object that the others keep deleting.
  const bool follows_others =
      log.old_by() == wall_time{} && is_listed_as_expired(context_.index, ledger_.name_of(p));
  wall_time old_by = context_.client.clock().value_or(wall_time{});
  if (!follows_others) old_by = std::min(old_by, log.old_by());
  if (old_by - end >= keep.longest()) return urgency::none;
  const bool old = age >= keep.disk - times.hold * holds_before_age;
  return old || ledger_.is_asked_for(p.where) ? urgency::about_to_go : urgency::normal;
}

bool upload_plan::is_missing(const bucket::contents& known, const bucket::object_name& name,
                             urgency u) {
  const bucket::stored_cluster* own = known.cluster(context_.index.cluster());
  const bucket::day_ptr day = own ? own->day(bucket::day_of(name.where.window)) : nullptr;
  const bucket::manifest_entry* entry = day ? day->entry(name) : nullptr;
  if (entry != nullptr && day->is_marked(*entry)) {
    // Skip a merged object (rule B9), unless the replica cannot be deleted without it (rule B3).
    if (u != urgency::about_to_go && day->successor_object_of(*entry) != nullptr) return false;
    // The object must be uploaded again before a manifest will list it as live.
    ledger_.note_fault(name, object_fault::damaged);
  }
  if (ledger_.fault_of(name) != object_fault::none) return true;
  return !known.object(name) && !ledger_.read_lately(name);
}

bool upload_plan::uploaded_today(const bucket::contents& known,
                                 const bucket::object_name& name) const {
  if (ledger_.fault_of(name) != object_fault::none) return false;
  const wall_time now = context_.client.clock().value_or(context_.env.clock.now());
  return std::ranges::any_of(known.objects_of(name.where), [&](const bucket::object_ptr& o) {
    return std::chrono::abs(now - o->modified) < context_.options.timing.day();
  });
}

bool upload_plan::is_our_turn(const catalogue_partition& p, const wish& w) const {
  const bucket::timing& times = context_.options.timing;
  const unsigned holders = context_.store.stores().factor();
  duration wait = times.turn() * std::min(rank_for_partition(context_.members, p.where), holders);
  // Wait longer, so that compaction and repair can finish before the upload.
  if (!p.settled) wait += times.hold;
  return context_.env.clock.boot() - w.since >= wait;
}

bool upload_plan::is_paused(const partition& where) const {
  const auto at = failures_.find(where);
  return at != failures_.end() && context_.env.clock.boot() < at->second.not_before;
}

void upload_plan::note_failure(const partition& where) {
  const duration hold = context_.options.timing.hold;
  failed_attempts& a = failures_[where];
  a.not_before = context_.env.clock.boot() + backoff(hold / 60, hold).after(a.count++);
}

void upload_plan::note_upload(const partition& where) {
  uploaded_[where] = context_.env.clock.boot();
}

}  // namespace oklog::node
