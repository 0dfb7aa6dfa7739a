#include "loss/slot.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "oklog/base/assert.h"
#include "oklog/base/hash.h"

namespace oklog::loss {
namespace {

constexpr std::size_t summed_entries_max = 1000;

struct entry_limit {
  bool is_per_source;
  bool is_per_kind;
  std::size_t entries_max;
};

// A source's own limits come first, so that it makes room for its new entries itself.
constexpr entry_limit entry_limits[] = {{true, true, entries_per_kind_max},
                                        {true, false, entries_max},
                                        {false, true, shared_entries_per_kind_max},
                                        {false, false, shared_entries_max}};

bool is_own_overflow(const entry& e) {
  return e.overflow && e.agent.empty();
}

// An agent without a spool has a new ID in each run, so its host identifies it. The subjects of a
// node's own entries are senders, outputs and so on, whereas an agent's are all on one machine.
std::string_view source_of(const entry& e) {
  if (!e.agent.empty()) return e.host;
  return kind_of(e).origin == origin::node ? std::string_view(e.subject) : "";
}

// Each further event of a condition that is already summed up makes an entry with a new ID.
std::uint64_t summed_key(const entry& e, bool is_ongoing) {
  const bool has_stable_id = !e.agent.empty() || !is_ongoing;
  std::uint64_t key = has_stable_id ? e.id : xxh3_64(e.topic);
  key = xxh3_64(agent_id_of(e), key + (e.overflow ? 1 : 0));
  return xxh3_64(e.subject, xxh3_64(e.host, key));
}

// Returns the slots that count towards the same instance of `limit` as `added`.
std::vector<slot*> slots_under(const entry_limit& limit, std::vector<slot>& slots,
                               const entry& added) {
  const std::string_view source = source_of(added);
  std::vector<slot*> found;
  std::set<std::string_view> overflowed_kinds;
  for (slot& s : slots) {
    if (is_own_overflow(s.e) || (limit.is_per_kind && s.e.code != added.code)) continue;
    if (limit.is_per_source && source_of(s.e) != source) continue;
    // An agent's full log must fit, although it has an overflow entry in addition to its limit.
    if (limit.is_per_source && s.e.overflow && overflowed_kinds.insert(s.e.code).second) continue;
    found.push_back(&s);
  }
  return found;
}

// Chooses from the source with the most entries, and there from the largest kind. A flood therefore
// displaces its own entries first.
slot* least_important(const std::vector<slot*>& candidates, const entry& added, boot_time now) {
  using name = std::string_view;
  std::map<name, int> per_source;
  std::map<std::pair<name, name>, int> per_kind;
  std::map<std::tuple<name, name, name>, int> per_subject;
  std::map<name, int> per_kind_overall;
  std::vector<name> sources;
  for (const slot* s : candidates) {
    const name source = sources.emplace_back(source_of(s->e));
    ++per_source[source];
    ++per_kind[{source, s->e.code}];
    ++per_subject[{source, s->e.code, s->e.subject}];
    ++per_kind_overall[s->e.code];
  }
  const name flooder = source_of(added);
  const auto importance = [&](std::size_t i) {
    const slot& s = *candidates[i];
    const int count = per_source[sources[i]];
    const bool is_flooding = count > 1 && sources[i] == flooder;
    const bool ongoing = s.until > now;
    // Among ongoing conditions, the newest one goes, so that the others can reach their threshold.
    const duration rank = ongoing ? now - s.since : s.e.last.time_since_epoch();
    return std::tuple(-count, !is_flooding, -per_kind[{sources[i], s.e.code}],
                      -per_kind_overall[s.e.code], ongoing,
                      -per_subject[{sources[i], s.e.code, s.e.subject}], rank);
  };
  std::size_t least = 0;
  auto lowest = importance(0);
  for (std::size_t i = 1; i < candidates.size(); ++i) {
    if (const auto next = importance(i); next < lowest) std::tie(least, lowest) = std::tie(i, next);
  }
  return candidates[least];
}

slot& overflow_for(std::vector<slot>& slots, const entry& e) {
  for (slot& s : slots) {
    if (is_own_overflow(s.e) && s.e.code == e.code) return s;
  }
  entry& sum = slots.emplace_back().e;
  std::tie(sum.code, sum.host, sum.id, sum.held) = std::tie(e.code, e.host, e.id, e.held);
  std::tie(sum.from, sum.to, sum.began, sum.last) = std::tie(e.from, e.to, e.began, e.last);
  sum.overflow = true;
  return slots.back();
}

}  // namespace

const kind& kind_of(const entry& e) {
  const kind* const k = find_kind(e.code);
  ASSERT(k != nullptr, "the code is not in the table of kinds");
  return *k;
}

bool is_remembered(const entry& e) {
  return !e.held && kind_of(e).effect != effect::stalled;
}

bool is_dismissed(const entry& e, const std::vector<dismissal>& all) {
  return std::ranges::any_of(all, [&](const auto& d) { return d.covers(e) && e.last <= d.at; });
}

void insert_slot(std::vector<slot>& slots, slot added, const std::vector<dismissal>& dismissals,
                 env::clock& clock) {
  const boot_time now = clock.boot();
  const wall_time oldest = clock.now() - remembered_for;
  const entry newest = added.e;
  slots.push_back(std::move(added));
  std::erase_if(slots, [&](const slot& s) {
    return s.until <= now &&
           (s.e.last < oldest || !is_remembered(s.e) || is_dismissed(s.e, dismissals));
  });
  for (const entry_limit& limit : entry_limits) {
    const std::vector<slot*> counted = slots_under(limit, slots, newest);
    if (counted.size() <= limit.entries_max) continue;
    const auto least = slots.begin() + (least_important(counted, newest, now) - slots.data());
    slot moved = std::move(*least);
    slots.erase(least);
    slot& overflow = overflow_for(slots, moved.e);
    add_to_overflow(overflow, std::move(moved), now);
  }
}

slot* overflow_with(std::vector<slot>& slots, const entry& e) {
  const std::uint64_t key = summed_key(e, false);
  for (slot& s : slots) {
    if (s.e.code == e.code && std::ranges::count(s.summed, key, &summed_entry::key) > 0) return &s;
  }
  return nullptr;
}

void add_to_overflow(slot& overflow, slot moved, boot_time now) {
  entry& e = moved.e;
  std::vector<summed_entry>& summed = overflow.summed;
  const bool is_ongoing = moved.until > now;
  summed_entry totals{summed_key(e, is_ongoing), e.lines, e.times};
  e.entries = e.overflow ? e.entries : 1;
  const auto known = std::ranges::find(summed, totals.key, &summed_entry::key);
  if (known != summed.end()) {
    e.entries = 0;
    if (!e.agent.empty()) {
      totals = {totals.key, std::max(e.lines, known->lines), std::max(e.times, known->times)};
      e.lines = totals.lines - known->lines;
      e.times = totals.times - known->times;
    }
    summed.erase(known);
  }
  if (summed.size() >= summed_entries_max) summed.erase(summed.begin());
  summed.push_back(totals);
  e.values.clear();
  e.reasons.clear();
  overflow.e.add(e);
  const bool has_lasted_longer = moved.heard - moved.since >= overflow.heard - overflow.since;
  if (is_ongoing && (overflow.until <= now || has_lasted_longer)) {
    std::tie(overflow.since, overflow.heard, overflow.until, overflow.silenced) =
        std::tie(moved.since, moved.heard, moved.until, moved.silenced);
  }
}

}  // namespace oklog::loss
