#include "features/bucket/manifests/cluster_lister.h"

#include <algorithm>
#include <set>

#include "features/bucket/manifests/index.h"
#include "oklog/base/json.h"
#include "oklog/env/task_group.h"

namespace oklog::bucket {
namespace {

constexpr std::size_t steps_at_once = 64;
constexpr std::size_t new_weeks_one_by_one = 4;
constexpr std::uint64_t life_bytes_max = 4096;
constexpr duration date_slack = std::chrono::minutes(1);

struct shared_steps {
  std::size_t count;
  std::function<env::awaitable<result<>>(std::size_t)> step;
  std::size_t next = 0;
  std::size_t done = 0;
  std::optional<error> failure = {};
};

env::awaitable<void> take_steps(shared_steps& steps) {
  while (steps.next < steps.count && !steps.failure) {
    const result<> taken = co_await steps.step(steps.next++);
    if (taken) ++steps.done;
    if (!taken && !steps.failure) steps.failure = taken.error();
  }
}

const seen_manifest* manifest_with_hash(const std::vector<seen_manifest>& manifests,
                                        const ulid& hash) {
  const auto at =
      std::find_if(manifests.begin(), manifests.end(),
                   [&](const seen_manifest& manifest) { return manifest.hash == hash; });
  return at == manifests.end() ? nullptr : &*at;
}

bool is_replaced(const std::vector<seen_manifest>& manifests, const ulid& hash) {
  return std::any_of(manifests.begin(), manifests.end(), [&](const seen_manifest& other) {
    if (!other.content) return false;
    return std::binary_search(other.content->replaces.begin(), other.content->replaces.end(), hash);
  });
}

// If a current manifest disappears and no newer one exists, it was deleted outside oklog. This
// function keeps it as unreadable, so that an older manifest is not mistaken for the current one.
void keep_deleted_manifests(std::vector<seen_manifest>& manifests,
                            const std::vector<seen_manifest>& before) {
  const auto is_new = [&](const seen_manifest& l) {
    return manifest_with_hash(before, l.hash) == nullptr;
  };
  if (manifests.empty() || std::any_of(manifests.begin(), manifests.end(), is_new)) return;
  for (const seen_manifest& old : before) {
    if (old.replaced() || manifest_with_hash(manifests, old.hash) != nullptr) continue;
    manifests.push_back({old.hash, 0, old.modified});
  }
}

manifest_ptr with_times_of_marks(day_manifest manifest, wall_time written) {
  for (manifest_entry& entry : manifest.entries) {
    if (entry.state != object_state::live && !entry.marked) entry.marked = written;
  }
  return std::make_shared<const day_manifest>(std::move(manifest));
}

// Merges the current manifests into `day.named`. If one is unreadable, the old entries are kept.
void join_manifests(stored_day& day) {
  std::vector<const seen_manifest*> current;
  for (const seen_manifest& manifest : day.manifests) {
    if (manifest.content) current.push_back(&manifest);
  }
  if (current.empty()) return;
  if (current.size() == 1 && day.has_manifest()) {
    day.named = current.front()->content;
    return;
  }
  day_manifest all = day.named && !day.has_manifest() ? *day.named : *current.front()->content;
  for (const seen_manifest* manifest : current) all.add(*manifest->content);
  day.named = std::make_shared<const day_manifest>(std::move(all));
}

}  // namespace

env::awaitable<result<>> for_each_at_once(
    env::scheduler& loop, std::size_t count,
    std::function<env::awaitable<result<>>(std::size_t)> step) {
  shared_steps steps{count, std::move(step)};
  std::vector<env::awaitable<void>> takers;
  for (std::size_t i = 0; i < std::min(count, steps_at_once); ++i)
    takers.push_back(take_steps(steps));
  co_await env::all(loop, std::move(takers));
  if (steps.failure) co_return *steps.failure;
  if (steps.done < count) co_return fail(errc::cancelled, "listing the bucket was cancelled");
  co_return result<>();
}

env::awaitable<result<std::vector<ulid>>> list_clusters(client& from, caller* by) {
  list_request request;
  request.folders = true;
  CO_TRY_LET(const listing found, co_await from.list(std::move(request), by));
  std::vector<ulid> ids;
  for (const std::string& folder : found.folders) {
    if (const auto id = cluster_of(folder)) ids.push_back(*id);
  }
  co_return ids;
}

env::awaitable<result<listing>> cluster_lister::list(std::string prefix, std::string after,
                                                     bool folders) {
  const std::string folder = folder_of(known_.id);
  list_request request{folder + prefix, after.empty() ? after : folder + after, folders};
  co_return co_await client_.list(std::move(request), by_);
}

void cluster_lister::change_day(std::uint64_t number,
                                const std::function<void(stored_day&)>& change) {
  const day_ptr before = known_.day(number);
  auto day = before ? std::make_shared<stored_day>(*before) : std::make_shared<stored_day>();
  day->day = number;
  change(*day);
  if (day->objects.empty() && day->manifests.empty() && !day->named) {
    known_.days.erase(number);
  } else {
    known_.days[number] = std::move(day);
  }
}

env::awaitable<result<std::vector<std::uint64_t>>> cluster_lister::list_days(
    std::optional<std::uint64_t> only) {
  const std::string prefix = only ? "days/" + format_day(*only) : "days/";
  CO_TRY_LET(const listing found, co_await list(prefix, "", false));
  std::map<std::uint64_t, std::vector<seen_manifest>> by_day;
  for (const auto& [number, day] : known_.days) {
    if (!only || number == *only) by_day[number];
  }
  for (const entry& e : found.objects) {
    if (const auto name = parse_manifest_key(e.key)) {
      by_day[name->day].push_back({name->hash, e.bytes, e.modified});
    }
  }
  std::vector<std::uint64_t> changed;
  const std::vector<seen_manifest> none;
  for (auto& of_day : by_day) {
    std::vector<seen_manifest>& manifests = of_day.second;
    const day_ptr before = known_.day(of_day.first);
    const std::vector<seen_manifest>& old_manifests = before ? before->manifests : none;
    keep_deleted_manifests(manifests, old_manifests);
    bool same = manifests.size() == old_manifests.size();
    for (seen_manifest& now : manifests) {
      const seen_manifest* old = manifest_with_hash(old_manifests, now.hash);
      const bool unchanged = old != nullptr && !old->unreadable && old->bytes == now.bytes &&
                             old->modified == now.modified;
      if (unchanged) now.content = old->content;
      same = same && unchanged;
    }
    if (same) continue;
    std::stable_sort(
        manifests.begin(), manifests.end(),
        [](const seen_manifest& a, const seen_manifest& b) { return a.modified > b.modified; });
    change_day(of_day.first, [&](stored_day& day) { day.manifests = std::move(manifests); });
    changed.push_back(of_day.first);
  }
  co_return changed;
}

env::awaitable<result<>> cluster_lister::read_manifests(std::vector<std::uint64_t> days) {
  const auto read_one = [this, &days](std::size_t i) { return read_manifests_of(days[i]); };
  co_return co_await for_each_at_once(env_.loop, days.size(), read_one);
}

// The newest manifest usually replaces all the others, so they do not have to be read.
env::awaitable<result<>> cluster_lister::read_manifests_of(std::uint64_t number) {
  const day_ptr before = known_.day(number);
  if (!before) co_return result<>();
  std::vector<seen_manifest> manifests = before->manifests;
  for (seen_manifest& one : manifests) {
    if (one.content || is_replaced(manifests, one.hash)) continue;
    const manifest_name name{number, one.hash};
    auto read = co_await read_manifest(name, one.bytes);
    if (read) {
      one.content = with_times_of_marks(std::move(*read), one.modified);
      continue;
    }
    const errc code = read.error().code;
    if (code != errc::corruption && code != errc::invalid && code != errc::not_found) {
      co_return std::move(read).error();
    }
    one.unreadable = std::move(read).error();
  }
  const std::vector<seen_manifest> as_read = manifests;
  for (seen_manifest& one : manifests) {
    if (is_replaced(as_read, one.hash)) one = {one.hash, one.bytes, one.modified};
  }
  change_day(number, [&](stored_day& day) {
    day.manifests = std::move(manifests);
    join_manifests(day);
  });
  co_return result<>();
}

env::awaitable<result<day_manifest>> cluster_lister::read_manifest(manifest_name name,
                                                                   std::uint64_t bytes) {
  const std::string key = key_of(known_.id, name);
  std::string packed;
  const auto unpack = [&] { return unpack_manifest(known_.id, name, packed); };
  if (cache_ != nullptr && bytes > 0) {
    const byte_range whole{0, bytes};
    std::optional<std::string> kept = co_await cache_->get(key, whole);
    if (kept) {
      packed = std::move(*kept);
      auto read = co_await env::offload(env_.loop, unpack);
      if (read) co_return read;
      co_await cache_->forget(key);
    }
  }
  CO_TRY_LET(packed, co_await client_.get(key, manifest_bytes_max, by_));
  auto read = co_await env::offload(env_.loop, unpack);
  if (read && cache_ != nullptr) co_await cache_->put(key, 0, std::move(packed));
  co_return read;
}

env::awaitable<result<>> cluster_lister::list_hours(day_bounds span) {
  const std::string first = "hours/" + format_day(span.from);
  std::string prefix = span.from == span.to ? first : first.substr(0, first.rfind('-') + 1);
  if (span.to == day_bounds().to) prefix = "hours/";
  const std::string after = span.from == span.to || span.from == 0 ? "" : first;
  CO_TRY_LET(const listing found, co_await list(prefix, after, false));
  std::map<std::uint64_t, std::vector<seen_object>> by_day;
  for (auto at = known_.days.lower_bound(span.from); at != known_.days.upper_bound(span.to); ++at) {
    by_day[at->first];
  }
  const std::optional<wall_time> now = client_.clock();
  for (const entry& e : found.objects) {
    const auto name = parse_object_key(e.key);
    if (!name) continue;
    const std::uint64_t day = day_of(name->where.window);
    if (day < span.from || span.to < day) continue;
    const bool misdated = now && e.modified > *now + date_slack;
    by_day[day].push_back({*name, e.bytes, e.modified, misdated, e.archived});
  }
  for (auto& of_day : by_day) {
    std::vector<seen_object>& objects = of_day.second;
    std::sort(objects.begin(), objects.end(),
              [](const seen_object& a, const seen_object& b) { return a.name < b.name; });
    objects.shrink_to_fit();
    change_day(of_day.first, [&](stored_day& day) { day.objects = std::move(objects); });
  }
  co_return result<>();
}

env::awaitable<result<>> cluster_lister::list_hours(std::vector<day_bounds> spans) {
  const auto list_one = [this, &spans](std::size_t i) { return list_hours(spans[i]); };
  co_return co_await for_each_at_once(env_.loop, spans.size(), list_one);
}

env::awaitable<result<>> cluster_lister::list_weeks(std::string digits) {
  CO_TRY_LET(const listing found, co_await list("weeks/" + digits, "", false));
  std::map<week_name, stored_week> weeks;
  const std::string listed = folder_of(known_.id) + "weeks/" + digits;
  for (const stored_week& week : known_.weeks) {
    if (!folder_of(known_.id, week.name).starts_with(listed)) weeks[week.name] = week;
  }
  for (const entry& e : found.objects) {
    const auto name = parse_week_folder(std::string_view(e.key).substr(0, e.key.rfind('/') + 1));
    if (!name) continue;
    stored_week& week = weeks.try_emplace(*name, stored_week{known_.id, *name}).first->second;
    week.bytes += e.bytes;
    if (!e.key.ends_with("/head")) continue;
    week.head_bytes = e.bytes;
    week.modified = e.modified;
  }
  known_.weeks.clear();
  for (const auto& [name, week] : weeks) {
    if (week.head_bytes > 0) known_.weeks.push_back(week);
  }
  co_return result<>();
}

env::awaitable<result<>> cluster_lister::list_new_weeks() {
  CO_TRY_LET(const listing found, co_await list("weeks/", "", true));
  std::set<week_name> present;
  for (const std::string& folder : found.folders) {
    if (const auto name = parse_week_folder(folder)) present.insert(*name);
  }
  std::erase_if(known_.weeks,
                [&](const stored_week& week) { return !present.contains(week.name); });
  for (const stored_week& week : known_.weeks) present.erase(week.name);
  if (present.size() > new_weeks_one_by_one) co_return co_await list_weeks("");
  for (const week_name& name : present) {
    CO_TRY(co_await list_weeks(std::to_string(name.week) + "-"));
  }
  co_return result<>();
}

env::awaitable<result<>> cluster_lister::list_lives() {
  CO_TRY_LET(const listing found, co_await list("lives/", "", false));
  std::vector<adopted_cluster> lives;
  for (const entry& e : found.objects) {
    const auto id = parse_life_key(e.key);
    if (!id || lives.size() == clusters_max) continue;
    adopted_cluster life{*id, e.modified};
    const auto old =
        std::find_if(known_.lives.begin(), known_.lives.end(),
                     [&](const adopted_cluster& l) { return l.cluster == life.cluster; });
    // An operator can change the reason from "restore" to "merge", which changes the size.
    if (old != known_.lives.end() && life_text(*old).size() == e.bytes) {
      life.restored = old->restored;
    } else {
      const auto text = co_await client_.get(e.key, life_bytes_max, by_);
      if (!text && text.error().code == errc::not_found) continue;
      if (!text && text.error().code != errc::corruption) co_return text.error();
      life.restored = !text || text_in(parse_json(*text), "reason") != "merge";
    }
    lives.push_back(life);
  }
  known_.lives = std::move(lives);
  co_return result<>();
}

}  // namespace oklog::bucket
