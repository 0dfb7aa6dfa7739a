#include "features/bucket/node/erasure_ledger.h"

#include <algorithm>

#include "features/bucket/weeks/week_plan.h"

namespace oklog::node {
namespace {

bool has_records_in_week(const erased_records& listed, const bucket::stored_week& week) {
  const std::uint64_t first = week.name.week * bucket::windows_in_week;
  return bucket::meets_hours(listed, first, first + bucket::windows_in_week - 1);
}

// Returns the time of the latest adoption. Earlier searches may have missed an adopted cluster.
wall_time last_adoption(const bucket::contents& known) {
  wall_time last{};
  for (const bucket::stored_cluster& cluster : known.clusters()) {
    for (const bucket::adopted_cluster& life : cluster.lives) last = std::max(last, life.adopted);
  }
  return last;
}

bool is_needed_by_any(const bucket::contents& known, const bucket::object_name& name) {
  return std::ranges::any_of(known.clusters(), [&name](const bucket::stored_cluster& cluster) {
    const bucket::day_ptr day = cluster.day(bucket::day_of(name.where.window));
    return day && day->is_needed(name);
  });
}

bool is_in_listing(const bucket::contents& known, const std::string& key) {
  const auto name = bucket::parse_object_key(key);
  const bucket::stored_cluster* cluster = known.cluster(bucket::cluster_of(key).value_or(ulid()));
  if (!name || cluster == nullptr) return false;
  const bucket::day_ptr day = cluster->day(bucket::day_of(name->where.window));
  return day && day->seen(*name) != nullptr;
}

// Returns the manifest's state, or `live` if the object was re-uploaded or its replacement is lost.
bucket::object_state state_in_force(const bucket::stored_day& day,
                                    const bucket::object_name& name) {
  return day.is_needed(name) ? bucket::object_state::live : day.entry(name)->state;
}

}  // namespace

bool suspect_object::concerns(const erasure_in_force& e) const {
  const std::uint64_t window = object->name.where.window;
  return bucket::meets_hours(*e.list, window, window) ||
         std::binary_search(concern.questions.begin(), concern.questions.end(), e.id);
}

bool suspect_week::concerns(const erasure_in_force& e) const {
  return has_records_in_week(*e.list, week);
}

survey_ptr erasure_ledger::survey() const {
  const bucket::contents_ptr known = context_.index.current();
  const erasures_ptr erasures = context_.erasures.in_force();
  if (survey_ && survey_->contents == known && survey_->erasures == erasures) return survey_;
  auto made = std::make_shared<erasure_inventory>();
  made->contents = known;
  made->erasures = erasures;
  if (known && !erasures->each.empty()) {
    for (const bucket::stored_cluster& cluster : known->clusters()) {
      for (const auto& [number, day] : cluster.days) add_day(*made, cluster.id, *day);
    }
    add_weeks(*made);
  }
  survey_ = std::move(made);
  return survey_;
}

void erasure_ledger::add_day(erasure_inventory& to, const ulid& cluster,
                             const bucket::stored_day& day) const {
  const wall_time adopted =
      cluster == context_.index.cluster() ? wall_time() : last_adoption(*to.contents);
  const bucket::day_concerns concerns(*to.erasures, day, adopted, context_.options.timing);
  for (const bucket::seen_object& seen : day.objects) {
    bucket::object_concern concern = concerns.of(seen);
    if (!concern.any()) continue;
    const bucket::erasure_marks passed = passed_by(cluster, day, seen.name, concern.marks);
    const auto stage = stage_of(cluster, day, seen.name, passed.covers(concern.marks));
    if (!stage) continue;
    suspect_object suspect{day.describe(cluster, seen), std::move(concern), *stage, !!day.named,
                           passed};
    if (state_in_force(day, seen.name) == bucket::object_state::merged) {
      const bucket::manifest_entry* successor_object =
          day.successor_object_of(*day.entry(seen.name));
      suspect.merged_into =
          successor_object != nullptr ? successor_object->object.name.hash : ulid();
    }
    to.objects.push_back(std::move(suspect));
  }
}

// Returns the checks that the object has passed, according to the manifest or to this store.
bucket::erasure_marks erasure_ledger::passed_by(const ulid& cluster, const bucket::stored_day& day,
                                                const bucket::object_name& name,
                                                const bucket::erasure_marks& wanted) const {
  const bucket::manifest_entry* entry = day.entry(name);
  bucket::erasure_marks passed = entry != nullptr ? marks_of(*entry) : bucket::erasure_marks();
  const finding* found = finding_of(bucket::key_of(cluster, name));
  if (found != nullptr && found->passed.free_of == wanted.free_of) passed.free_of = wanted.free_of;
  if (found != nullptr && found->passed.asked == wanted.asked) passed.asked = wanted.asked;
  return passed;
}

// Returns nullopt if the object is clean.
std::optional<object_stage> erasure_ledger::stage_of(const ulid& cluster,
                                                     const bucket::stored_day& day,
                                                     const bucket::object_name& name,
                                                     bool passed_all) const {
  const bucket::object_state state = state_in_force(day, name);
  if (state == bucket::object_state::erased) return object_stage::replaced;
  const finding* found = finding_of(bucket::key_of(cluster, name));
  const bool holding = found != nullptr && found->holding;
  if (passed_all && !holding) return std::nullopt;
  if (state == bucket::object_state::expired) {
    // If the bucket's clock was ahead when the object expired, its deletion may be days away.
    const std::optional<wall_time> now = context_.client.clock();
    const bool delayed = now && day.entry(name)->marked > *now + context_.options.timing.hold;
    if (!delayed) return object_stage::expiring;
  }
  if (state == bucket::object_state::given_up) return object_stage::unreadable;
  if (successor_object_of(cluster, day, name)) return object_stage::replaced;
  return holding ? object_stage::holding : object_stage::unchecked;
}

void erasure_ledger::add_weeks(erasure_inventory& to) const {
  const erased_records& listed = *to.erasures->listed;
  const auto is_left_over = [&](const bucket::object_name& name) {
    return bucket::meets_hours(listed, name.where.window, name.where.window) &&
           !is_needed_by_any(*to.contents, name);
  };
  for (const bucket::stored_week& week : to.contents->weeks()) {
    if (!has_records_in_week(listed, week)) continue;
    const auto head = weeks_.find(bucket::folder_of(week.cluster, week.name));
    if (head == weeks_.end()) {
      to.weeks.push_back({week, false});
    } else if (!head->second || std::ranges::any_of(*head->second, is_left_over)) {
      to.weeks.push_back({week, true});
    }
  }
}

const erasure_ledger::finding* erasure_ledger::finding_of(const std::string& key) const {
  const auto at = findings_.find(key);
  return at == findings_.end() ? nullptr : &at->second;
}

// Returns the replacement that this store uploaded, provided that the replacement is still live.
std::optional<ulid> erasure_ledger::successor_object_of(const ulid& cluster,
                                                        const bucket::stored_day& day,
                                                        const bucket::object_name& name) const {
  const finding* found = finding_of(bucket::key_of(cluster, name));
  if (found == nullptr || !found->successor_object) return std::nullopt;
  const bool stands =
      *found->successor_object == ulid() || day.is_needed({name.where, *found->successor_object});
  return stands ? found->successor_object : std::nullopt;
}

void erasure_ledger::note_passed(const std::string& key, const bucket::erasure_marks& marks) {
  findings_[key] = {marks, false, false, {}};
  survey_.reset();
}

void erasure_ledger::note_holding(const std::string& key) {
  findings_[key] = {{}, false, true, {}};
  survey_.reset();
}

void erasure_ledger::note_replaced(const std::string& key, const ulid& successor_object) {
  findings_[key] = {{}, false, true, successor_object};
  survey_.reset();
}

void erasure_ledger::note_week(const std::string& folder,
                               std::vector<bucket::object_name> objects) {
  weeks_[folder] = std::move(objects);
  survey_.reset();
}

void erasure_ledger::note_unknown_week(const std::string& folder) {
  weeks_[folder] = std::nullopt;
  survey_.reset();
}

void erasure_ledger::forget_gone() {
  const bucket::contents_ptr known = context_.index.current();
  if (!known) return;
  std::erase_if(findings_, [&](const auto& one) { return !is_in_listing(*known, one.first); });
  std::erase_if(weeks_, [&](const auto& one) {
    return std::ranges::none_of(known->weeks(), [&one](const bucket::stored_week& week) {
      return bucket::folder_of(week.cluster, week.name) == one.first;
    });
  });
}

bool erasure_ledger::add_news(const bucket::stored_day& day, bucket::manifest_news& news) const {
  if (findings_.empty()) return false;
  for (const bucket::seen_object& seen : day.objects) {
    const finding* found = finding_of(bucket::key_of(news.cluster, seen.name));
    if (found == nullptr || state_in_force(day, seen.name) > bucket::object_state::live) continue;
    const bucket::manifest_entry* entry = day.entry(seen.name);
    if (const auto successor_object = successor_object_of(news.cluster, day, seen.name)) {
      news.erased[seen.name] = *successor_object;
    } else if (!found->holding && !found->written &&
               (entry == nullptr || !marks_of(*entry).covers(found->passed))) {
      news.checked[seen.name] = found->passed;
    }
  }
  return !news.erased.empty() || !news.checked.empty();
}

void erasure_ledger::note_written(const bucket::manifest_news& news) {
  for (const auto& [name, marks] : news.checked) {
    const auto at = findings_.find(bucket::key_of(news.cluster, name));
    if (at != findings_.end() && at->second.passed == marks) at->second.written = true;
  }
}

std::vector<bucket::garbage> erasure_ledger::unlisted_garbage(const bucket::stored_cluster& cluster,
                                                              const bucket::stored_day& day) const {
  std::vector<bucket::garbage> found;
  if (findings_.empty() || cluster.id != context_.index.cluster()) return found;
  // Delete nothing while a manifest may be being written, because it would list the object as lost.
  const bucket::timing& times = context_.options.timing;
  const std::optional<wall_time> now = context_.client.clock();
  const wall_time manifest_due =
      bucket::start_of_window((day.day + 1) * bucket::windows_in_day) + times.list_after;
  if (!now || *now + times.hold >= manifest_due || cluster.last_listed_day() >= day.day)
    return found;
  for (const bucket::seen_object& seen : day.objects) {
    const auto hash = successor_object_of(cluster.id, day, seen.name);
    if (!hash) continue;
    const bucket::seen_object* successor_object = day.seen({seen.name.where, *hash});
    if (successor_object != nullptr && *now - successor_object->modified < times.erased_stays())
      continue;
    found.push_back({bucket::key_of(cluster.id, seen.name)});
    if (successor_object != nullptr)
      found.back().successor_object = day.describe(cluster.id, *successor_object);
  }
  return found;
}

bool erasure_ledger::is_outdated(const bucket::stored_week& week) const {
  const survey_ptr now = survey();
  return std::ranges::any_of(now->weeks, [&week](const suspect_week& s) {
    return s.outdated && s.week.cluster == week.cluster && s.week.name == week.name;
  });
}

}  // namespace oklog::node
