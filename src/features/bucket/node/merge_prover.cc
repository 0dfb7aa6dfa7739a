#include "features/bucket/node/merge_prover.h"

#include "features/bucket/search/contained.h"
#include "oklog/base/invariant.h"

namespace oklog::node {
namespace {

// Each comparison reads a whole object and delays the writing of manifests.
constexpr std::size_t comparisons_a_round = 8;

bool is_live_and_there(const bucket::stored_day& day, const bucket::object_name& name) {
  const bucket::manifest_entry* entry = day.entry(name);
  return entry != nullptr && entry->state == bucket::object_state::live &&
         day.seen(name) != nullptr;
}

}  // namespace

std::optional<bucket::object_name> merge_prover::name_on_disk(const partition& where) const {
  const auto held = context_.store.log().describe(where);
  if (!held || held->damaged || held->unchecked) return std::nullopt;
  return bucket::name_object(where, held->digest, held->labels.value_or(set_digest()));
}

std::vector<merge_prover::comparison> merge_prover::due_comparisons(
    const bucket::stored_cluster& cluster) {
  const auto is_live = [&](const bucket::object_name& name) {
    const bucket::day_ptr day = cluster.day(bucket::day_of(name.where.window));
    return day && is_live_and_there(*day, name);
  };
  std::erase_if(contained_, [&](const auto& pair) {
    return !is_live(pair.first) || !is_live({pair.first.where, pair.second});
  });
  std::erase_if(not_contained_, [&](const auto& pair) { return !is_live(pair.first); });

  std::vector<comparison> due;
  for (const auto& [number, day] : cluster.days) {
    const std::vector<bucket::seen_object>& objects = day->objects;
    for (std::size_t i = 0; i < objects.size(); ++i) {
      const bucket::object_name& part = objects[i].name;
      const bool has_sibling = (i > 0 && objects[i - 1].name.where == part.where) ||
                               (i + 1 < objects.size() && objects[i + 1].name.where == part.where);
      if (!has_sibling || contained_.contains(part) || !is_live(part)) continue;
      const auto whole = name_on_disk(part.where);
      if (!whole || *whole == part || !is_live(*whole)) continue;
      const auto tried = not_contained_.find(part);
      if (tried != not_contained_.end() && tried->second == whole->hash) continue;
      const bucket::stored_object& object = day->entry(part)->object;
      if (object.digest.count > day->entry(*whole)->object.digest.count) continue;
      const std::string job = "merge " + format(part);
      if (due_.waited(job) >= context_.turn_for(job)) due.push_back({object, *whole});
    }
  }
  due_.end_round();
  return due;
}

env::awaitable<result<>> merge_prover::compare(comparison what) {
  const partition where = what.whole.where;
  INVARIANT(what.part.name.where == where && what.part.name != what.whole,
            "B9: an object is compared with another object of its partition");
  if (name_on_disk(where) != what.whole) co_return result<>();
  const erased_ptr listed = context_.erasures.in_force()->listed;
  const result<bool> held = co_await bucket::is_contained(
      context_.env, context_.client, what.part, context_.store.log().sound_members(where), listed);
  if (!held) {
    const errc code = held.error().code;
    if (code == errc::unavailable || code == errc::cancelled) co_return held.error();
    context_.env.log.warn(
        "keeping an object because it could not be compared with a newer object for the same "
        "partition",
        {{"object", what.part.key()}, {"err", held.error().what}});
  }
  (held && *held ? contained_ : not_contained_)[what.part.name] = what.whole.hash;
  co_return result<>();
}

env::awaitable<result<>> merge_prover::round(bucket::contents_ptr known) {
  const std::vector<comparison> due = due_comparisons(known->clusters().front());
  for (std::size_t i = 0; i < std::min(due.size(), comparisons_a_round); ++i) {
    CO_TRY(co_await compare(due[i]));
  }
  co_return result<>();
}

std::map<bucket::object_name, ulid> merge_prover::contained(const bucket::stored_day& day) const {
  const wall_time now = context_.client.clock().value_or(wall_time());
  std::map<bucket::object_name, ulid> old_enough;
  for (auto at = contained_.lower_bound({{day.day * bucket::windows_in_day, 0}, {}});
       at != contained_.end() && bucket::day_of(at->first.where.window) == day.day; ++at) {
    const bucket::seen_object* seen = day.seen(at->first);
    if (seen != nullptr && now - seen->modified >= context_.options.timing.day())
      old_enough.insert(*at);
  }
  return old_enough;
}

}  // namespace oklog::node
