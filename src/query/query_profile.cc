#include "oklog/query/query_profile.h"

#include <algorithm>
#include <utility>

#include "query/profile_json.h"

namespace oklog {
namespace {

auto key_of_use(const shortcut_use& use) {
  return std::pair(use.what, use.declined);
}

void add_use(std::vector<shortcut_use>& uses, const shortcut_use& more) {
  if (more.count == 0 && more.time == duration()) return;
  const auto at = std::ranges::lower_bound(uses, key_of_use(more), {}, key_of_use);
  if (at == uses.end() || key_of_use(*at) != key_of_use(more)) {
    uses.insert(at, more);
    return;
  }
  at->count += more.count;
  // The limit keeps the sum from overflowing, whatever another node has sent.
  at->time = std::min<duration>(at->time + more.time, std::chrono::years(100));
}

ordered_json shortcuts_json(shortcut_set set) {
  ordered_json names = ordered_json::array();
  for (const shortcut s : set.list()) names.push_back(name(s));
  return names;
}

shortcut_set shortcuts_in(const json& of, const char* key) {
  shortcut_set set;
  for (const json& one : list_in(of, key)) {
    const auto known = one.is_string() ? shortcut_named(one.get<std::string>()) : std::nullopt;
    if (known) set.add(*known);
  }
  return set;
}

}  // namespace

void query_profile::note(shortcut what, std::uint64_t count, duration time) {
  add_use(uses, {what, std::nullopt, count, time});
}

void query_profile::note_declined(shortcut what, decline_reason why, std::uint64_t count,
                                  duration time) {
  add_use(uses, {what, why, count, time});
}

std::uint64_t query_profile::count_of(shortcut what) const {
  const auto succeeded = [what](const shortcut_use& u) { return u.what == what && !u.declined; };
  const auto at = std::ranges::find_if(uses, succeeded);
  return at != uses.end() ? at->count : 0;
}

void query_profile::add(const query_profile& other) {
  planned.add(other.planned);
  disabled.add(other.disabled);
  for (const shortcut_use& use : other.uses) add_use(uses, use);
  label_sets += other.label_sets;
  label_sets_matched += other.label_sets_matched;
  snapshot_time += other.snapshot_time;
  failovers += other.failovers;
  if (other.slowest_node.empty() || other.slowest_time < slowest_time) return;
  slowest_node = other.slowest_node;
  slowest_time = other.slowest_time;
}

double json_seconds(duration d) {
  return static_cast<double>(std::chrono::round<std::chrono::microseconds>(d).count()) / 1e6;
}

duration json_seconds_in(const json& of, const char* key) {
  constexpr double seconds_max = 1e9;
  const double s = number_in(of, key);
  if (!(s >= 0 && s < seconds_max)) return {};
  return std::chrono::round<std::chrono::microseconds>(std::chrono::duration<double>(s));
}

ordered_json profile_json(const query_profile& p) {
  ordered_json j{{"plan", shortcuts_json(p.planned)}};
  if (!p.disabled.empty()) j["disabled"] = shortcuts_json(p.disabled);
  for (const shortcut_use& use : p.uses) {
    ordered_json one{{"name", name(use.what)}, {"count", use.count}};
    if (use.declined) one["declined"] = name(*use.declined);
    if (use.time != duration()) one["seconds"] = json_seconds(use.time);
    j["steps"].push_back(std::move(one));
  }
  if (p.label_sets > 0)
    j["label_sets"] = {{"evaluated", p.label_sets}, {"matched", p.label_sets_matched}};
  if (p.snapshot_time != duration()) j["snapshot_seconds"] = json_seconds(p.snapshot_time);
  if (p.failovers > 0) j["failovers"] = p.failovers;
  if (!p.slowest_node.empty())
    j["slowest"] = {{"node", p.slowest_node}, {"seconds", json_seconds(p.slowest_time)}};
  return j;
}

query_profile read_profile(const json& j) {
  query_profile p;
  p.planned = shortcuts_in(j, "plan");
  p.disabled = shortcuts_in(j, "disabled");
  for (const json& one : list_in(j, "steps")) {
    const auto what = shortcut_named(text_in(one, "name"));
    const auto why = decline_reason_named(text_in(one, "declined"));
    if (!what || (!why && one.contains("declined"))) continue;
    add_use(p.uses, {*what, why, count_in(one, "count"), json_seconds_in(one, "seconds")});
  }
  p.label_sets = count_in(member_in(j, "label_sets"), "evaluated");
  p.label_sets_matched = count_in(member_in(j, "label_sets"), "matched");
  p.snapshot_time = json_seconds_in(j, "snapshot_seconds");
  p.failovers = count_in(j, "failovers");
  p.slowest_node = text_in(member_in(j, "slowest"), "node");
  p.slowest_time = json_seconds_in(member_in(j, "slowest"), "seconds");
  return p;
}

}  // namespace oklog
