#include "oklog/store/fetched_neighbours.h"

#include <algorithm>
#include <set>

#include "oklog/store/context.h"

namespace oklog {
namespace {

constexpr std::size_t batch_bytes = 1024 * 1024;
constexpr auto reach_ms = static_cast<std::uint64_t>(context_reach.count());
// A source that has stopped is asked again only if it may then look at least an eighth further.
constexpr std::uint64_t further_look_divisor = 8;

}  // namespace

void fetched_neighbours::begin_round(std::vector<neighbour_ask> asks) {
  areas_.clear();
  stopped_.clear();
  waits_ = false;
  asks_ = std::move(asks);
  // As if there were nothing else: each source draws the limits in, to what it is known to have
  // given in full.
  for (const neighbour_ask& a : asks_) areas_[a.of].known.push_back({ulid_min, ulid_max, a.id});
}

void fetched_neighbours::learn(const std::vector<batch>& records,
                               const std::vector<neighbour_stop>& stops) {
  std::map<neighbourhood, std::set<ulid>> theirs;
  const bool all = !asks_.empty() && asks_.front().of.all();
  const auto keep = [&](const neighbourhood& of, const record_view& r) {
    const auto at = areas_.find(of);
    if (at == areas_.end()) return;
    theirs[of].insert(r.id);
    record& kept =
        at->second.records
            .try_emplace(r.id, record{std::string(r.topic), std::string(r.text), r.continuation,
                                      r.labels != nullptr ? *r.labels : nullptr})
            .first->second;
    if (!r.added.empty() && kept.text == r.text) kept.added = r.added;
  };
  for (const batch& b : records) {
    b.for_each([&](const record_view& r) {
      if (all) return keep({}, r);
      keep({std::string(r.topic), r.id.stream()}, r);
      const std::uint64_t source = context_source(r.id.stream(), origin_of(r).labels);
      if (source != r.id.stream()) keep({std::string(r.topic), source}, r);
    });
  }
  std::map<neighbourhood, std::size_t> number;
  std::vector<interval*> intervals;  // There is one for each ask.
  for (const neighbour_ask& a : asks_) {
    interval& known = areas_[a.of].known[number[a.of]++];
    intervals.push_back(&known);
    const std::set<ulid>& ids = theirs[a.of];
    // Its nearest so many are here: beyond the last of them it may hold others. Where there are
    // fewer, it was asked for one more as far from here as so many can reach, and no farther.
    auto up = ids.upper_bound(a.id);
    ulid high = a.id;
    std::uint32_t n = 0;
    for (; n < a.after && up != ids.end(); ++n) high = *up++;
    if (n < a.after) high = ulid::highest(std::min(a.id.ms() + a.after * reach_ms, ulid::ms_max));
    known.high = std::min(known.high, high);
    auto down = ids.lower_bound(a.id);
    ulid low = a.id;
    for (n = 0; n < a.before && down != ids.begin(); ++n) low = *--down;
    const std::uint64_t back = a.before * reach_ms;
    if (n < a.before) low = ulid::lowest(a.id.ms() > back ? a.id.ms() - back : 0);
    known.low = std::max(known.low, low);
  }
  for (const neighbour_stop& stop : stops) {
    if (stop.ask >= asks_.size()) continue;
    stopped_.emplace(stop.ask, stop.side);
    interval& known = *intervals[stop.ask];
    if (stop.side == context_side::after) known.high = std::min(known.high, stop.id);
    if (stop.side == context_side::before) known.low = std::max(known.low, stop.id);
  }
}

void fetched_neighbours::give_up_if_stopped(const neighbourhood& source, const ulid& origin,
                                            context_side side) {
  for (const auto& [ask, stopped_side] : stopped_) {
    if (stopped_side == side && asks_[ask].id == origin && asks_[ask].of == source) waits_ = false;
  }
}

const fetched_neighbours::interval* fetched_neighbours::known_at(const neighbourhood& of,
                                                                 const ulid& id) const {
  const auto area_at = areas_.find(of);
  if (area_at == areas_.end()) return nullptr;
  const interval* widest = nullptr;
  for (const interval& i : area_at->second.known) {
    if (id < i.low || i.high < id || (widest != nullptr && i.high <= widest->high)) continue;
    // If a source stopped before it reached a later match, this interval would skip that match.
    if (i.origin <= id || area_at->second.records.contains(i.origin)) widest = &i;
  }
  return widest;
}

std::optional<record_place> fetched_neighbours::next(const neighbourhood& of, const ulid& id) {
  const interval* const known = known_at(of, id);
  waits_ = known == nullptr;
  if (!known) return std::nullopt;
  const auto& records = areas_.at(of).records;
  const auto at = records.upper_bound(id);
  if (at != records.end() && at->first <= known->high) {
    if (at->first.ms() > id.ms() + reach_ms) return std::nullopt;
    return record_place{at->first};
  }
  waits_ = known->high.ms() < std::min(id.ms() + reach_ms, ulid::ms_max);
  // If a source stopped far beyond `id`, a request that begins at `id` would see little more. Each
  // stream that has ended would otherwise cost a round of its own.
  const bool stopped_far_ahead =
      known->origin <= id && !records.contains(known->high) &&
      (id.ms() - known->origin.ms()) * further_look_divisor < known->high.ms() - known->origin.ms();
  if (stopped_far_ahead) give_up_if_stopped(of, known->origin, context_side::after);
  return std::nullopt;
}

std::optional<record_place> fetched_neighbours::previous(const neighbourhood& of, const ulid& id) {
  const auto area_at = areas_.find(of);
  waits_ = true;
  if (area_at == areas_.end()) return std::nullopt;
  const interval* known = nullptr;
  for (const interval& i : area_at->second.known) {
    if (i.low <= id && id <= i.high && (!known || i.low < known->low)) known = &i;
  }
  if (!known) return std::nullopt;
  waits_ = false;
  const std::uint64_t least = id.ms() > reach_ms ? id.ms() - reach_ms : 0;
  const auto& records = area_at->second.records;
  const auto at = records.lower_bound(id);
  if (at != records.begin() && known->low <= std::prev(at)->first) {
    const ulid found = std::prev(at)->first;
    if (found.ms() < least) return std::nullopt;
    return record_place{found};
  }
  waits_ = known->low.ms() > least;
  return std::nullopt;
}

std::optional<record_view> fetched_neighbours::view(const neighbourhood& of,
                                                    const record_place& at) {
  const auto area_at = areas_.find(of);
  if (area_at == areas_.end()) return std::nullopt;
  const auto found = area_at->second.records.find(at.id);
  if (found == area_at->second.records.end()) return std::nullopt;
  const record& r = found->second;
  return record_view{at.id,  r.topic, r.text, r.continuation, r.labels ? &r.labels : nullptr,
                     r.added};
}

bool give_neighbours(neighbour_finder& finder, const std::vector<neighbour_ask>& asks,
                     std::size_t bytes_max, std::vector<batch>& out,
                     std::vector<neighbour_stop>& stops) {
  std::set<std::pair<neighbourhood, ulid>> given;
  std::size_t bytes = 0;
  const auto give = [&](const neighbourhood& of, const record_place& at) {
    if (!given.insert({of, at.id}).second) return;
    const auto r = finder.view(of, at);
    if (!r) return;
    const bool fresh = out.empty() || out.back().bytes() >= batch_bytes;
    if (fresh || !out.back().has_room_for(*r)) out.emplace_back();
    out.back().add(*r);
    bytes += r->text.size() + sizeof(ulid);
  };
  const auto walk = [&](std::uint32_t ask, context_side side, std::uint32_t records) {
    const neighbourhood& source = asks[ask].of;
    ulid from = asks[ask].id;
    for (std::uint32_t n = 0; n < records && bytes < bytes_max; ++n) {
      const bool forwards = side == context_side::after;
      const auto place = forwards ? finder.next(source, from) : finder.previous(source, from);
      if (const auto stop = finder.stopped_at()) stops.push_back({ask, side, *stop});
      if (!place) break;
      give(source, *place);
      from = place->id;
    }
  };
  for (std::uint32_t ask = 0; ask < asks.size(); ++ask) {
    walk(ask, context_side::before, asks[ask].before);
    walk(ask, context_side::after, asks[ask].after);
    if (bytes >= bytes_max) return false;
  }
  return true;
}

}  // namespace oklog
