#include "oklog/cluster/roster.h"

#include <algorithm>
#include <tuple>

namespace oklog::cluster {
namespace {

constexpr std::uint64_t recent_ms = 60'000;

bool contains(const std::vector<store_life>& sorted, const store_life& s) {
  return std::binary_search(sorted.begin(), sorted.end(), s);
}

bool ascending(const std::vector<store_life>& all) {
  return all.size() <= roster_gone_max &&
         std::adjacent_find(all.begin(), all.end(), std::greater_equal<>()) == all.end();
}

bool is_old(const retirement& r, std::uint64_t floor_ms) {
  return r.loss_ms + loss_forgotten_ms < floor_ms;
}

template <class T>
bool raise(T& value, const T& to) {
  if (to <= value) return false;
  value = to;
  return true;
}

// Rule K38. The others must lie in two sites, or both halves of a split would retire each other.
bool site_is_replaced(const roster& all, const std::vector<store_life>& gone) {
  std::vector<ulid> missing;
  for (const store_entry* e : all.counted()) {
    if (contains(gone, e->life())) {
      missing.push_back(e->id);
    } else if (e->spread != site_proof::given || !std::ranges::includes(e->clean_knew, gone)) {
      return false;
    }
  }
  return other_sites_hold_all(all, missing);
}

}  // namespace

bool low_water::worth_saying(const low_water& before) const {
  const bool moved = ms < before.ms || ms >= before.ms + low_water_step_ms;
  return moved && before < *this;
}

// An older version takes nothing that is older than its mark.
std::uint64_t ingester_entry::oldest_ms() const {
  if (!keeps_up(reads, labels_format)) return low_water.ms;
  return last_word.incarnation == incarnation ? last_word.ms : 0;
}

bool store_entry::holds_for_gone(const store_life& s) const {
  return contains(gone, s);
}

bool store_entry::add_gone(const store_life& s) {
  if (gone.size() >= roster_gone_max || holds_for_gone(s)) return false;
  gone.insert(std::lower_bound(gone.begin(), gone.end(), s), s);
  return true;
}

const store_entry* roster::store(const ulid& id) const {
  const auto at = stores_.find(id);
  return at == stores_.end() ? nullptr : &at->second;
}

std::string roster::node_name(const ulid& id) const {
  if (const store_entry* const known = store(id)) return known->name;
  const auto ingester = ingesters_.find(id);
  return ingester == ingesters_.end() ? "" : ingester->second.name;
}

bool roster::retired(const store_life& s) const {
  const auto at = retired_.find(s.id);
  return at != retired_.end() && s.epoch <= at->second.epoch;
}

bool roster::counts(const ulid& id) const {
  const store_entry* e = store(id);
  return e != nullptr && !retired(e->life());
}

std::vector<const store_entry*> roster::counted() const {
  std::vector<const store_entry*> all;
  for (const auto& [id, e] : stores_) {
    if (!retired(e.life())) all.push_back(&e);
  }
  return all;
}

bool roster::given_up(const store_life& s) const {
  const auto holds = [&s](const store_entry* e) { return e->holds_for_gone(s); };
  return retired(s) || std::ranges::any_of(counted(), holds);
}

std::vector<store_life> roster::accepted_losses() const {
  std::vector<store_life> all;
  for (const auto& [id, r] : retired_) {
    if (r.loss_ms > 0) all.push_back({id, r.epoch});
  }
  return all;
}

std::vector<store_life> roster::lost(const ulid& own) const {
  std::vector<store_life> all = accepted_losses();
  if (const store_entry* self = store(own)) {
    all.insert(all.end(), self->gone.begin(), self->gone.end());
  }
  std::sort(all.begin(), all.end());
  all.erase(std::unique(all.begin(), all.end()), all.end());
  if (all.size() > roster_gone_max) all.resize(roster_gone_max);
  return all;
}

bool roster::others_matter(const ulid& own) const {
  const auto counted = [&](const auto& s) { return s.first != own && counts(s.first); };
  const auto lost = [](const auto& r) { return r.second.loss_ms > 0; };
  const auto took = [&own](const auto& i) {
    const ingester_entry& e = i.second;
    return e.id != own && (!e.handed_over || e.given_up_ms > 0);
  };
  return std::any_of(stores_.begin(), stores_.end(), counted) ||
         std::any_of(retired_.begin(), retired_.end(), lost) ||
         std::any_of(ingesters_.begin(), ingesters_.end(), took);
}

bool roster::introduced() const {
  const auto is = [](const auto& s) { return s.second.introduced; };
  return std::any_of(stores_.begin(), stores_.end(), is);
}

unsigned roster::factor() const {
  unsigned most = 1;
  for (const store_entry* e : counted()) most = std::max<unsigned>(most, e->factor);
  return most;
}

unsigned roster::proved_copies() const {
  const auto all = counted();
  if (all.empty()) return 0;
  const std::vector<store_life> losses = accepted_losses();
  unsigned least = factor();
  for (const store_entry* e : all) {
    const auto unproved =
        static_cast<unsigned>(std::count_if(losses.begin(), losses.end(), [e](const store_life& s) {
          return !contains(e->clean_knew, s);
        }));
    least = std::min<unsigned>(least, e->proved > unproved ? e->proved - unproved : 0);
  }
  return least;
}

std::vector<ulid> roster::cannot_read(formats what) const {
  std::vector<ulid> all;
  for (const store_entry* e : counted()) {
    if (!keeps_up(e->reads, what)) all.push_back(e->id);
  }
  for (const auto& [id, e] : ingesters_) {
    if (!e.handed_over && !keeps_up(e.reads, what) && !counts(id)) all.push_back(id);
  }
  return all;
}

removal_floors roster::floors() const {
  removal_floors all;
  for (const auto& [id, s] : stores_) all.raise(s.floors());
  return all;
}

// With rules or a bucket the times alone count, so that old lines can be brought in once a topic is
// kept for longer.
std::uint64_t roster::refused_below_ms() const {
  const auto has_rules = [](const store_entry* e) { return e->removed.has_value(); };
  return std::ranges::any_of(counted(), has_rules) ? 0 : floor_ms();
}

// Where little is kept less is to spare, and what has just happened is never too old.
std::uint64_t roster::kept_since(std::uint64_t now_ms) const {
  std::uint64_t oldest = refused_below_ms();
  for (const store_entry* e : counted()) {
    if (e->retain_ms > 0 && e->retain_ms < now_ms) oldest = std::max(oldest, now_ms - e->retain_ms);
  }
  if (oldest == 0) return 0;
  const std::uint64_t kept = now_ms - std::min(oldest, now_ms);
  const std::uint64_t recent = now_ms - std::min(recent_ms, now_ms);
  return std::min(oldest + std::min(window_ms, kept / 2), recent);
}

std::uint64_t roster::copies_since(std::uint64_t now_ms) const {
  std::uint64_t oldest = refused_below_ms();
  for (const store_entry* e : counted()) {
    if (e->retain_ms == 0 || e->retain_ms >= now_ms) continue;
    oldest = std::max(oldest, (now_ms - e->retain_ms) / window_ms * window_ms);
  }
  return std::min(oldest, kept_since(now_ms));
}

std::map<ulid, std::uint64_t> roster::damaged_starts(const ulid& but) const {
  std::map<ulid, std::uint64_t> all;
  for (const store_entry* e : counted()) {
    if (e->id != but && e->damaged_start > 0) all[e->id] = e->damaged_start;
  }
  return all;
}

bool roster::proved_since_damage(const ulid& own) const {
  const store_entry* self = store(own);
  if (self == nullptr) return false;
  std::size_t others = 0;
  for (const store_entry* e : counted()) {
    if (e->id == own) continue;
    const auto saw = e->clean_saw.find(own);
    const std::uint64_t seen = saw == e->clean_saw.end() ? 0 : saw->second;
    if (e->proved < 2 || seen < self->damaged_start) return false;
    ++others;
  }
  return others > 0;
}

// While nobody is admitted, one must begin: the lowest of those that are known, so that of two that
// know each other only one does.
bool roster::may_admit(const ulid& own, const std::set<ulid>& confirmed,
                       const std::set<ulid>& away) const {
  const store_entry* self = store(own);
  if (self == nullptr) return false;
  std::size_t others = 0;
  std::size_t agreed = 0;
  bool lowest = true;
  for (const store_entry* e : counted()) {
    if (e->id == own || self->holds_for_gone(e->life())) continue;
    if (!e->admitted) {
      lowest = lowest && (own < e->id || away.contains(e->id));
      continue;
    }
    ++others;
    agreed += confirmed.contains(e->id) ? 1 : 0;
  }
  return others == 0 ? lowest : agreed >= std::min<std::size_t>(factor(), others);
}

std::vector<store_life> roster::retirable(const ulid& own) const {
  const store_entry* self = store(own);
  if (self == nullptr) return {};
  std::vector<store_life> gone;
  for (const store_entry* e : counted()) {
    if (e->id != own && self->holds_for_gone(e->life())) gone.push_back(e->life());
  }
  // What only one of the group held together with one that was given up: unless either had proved
  // before that it needs not the other, that one still counts as one of them.
  const std::vector<store_life> losses = accepted_losses();
  const auto entangled = [&](const store_life& lost, const std::vector<store_life>& group) {
    const store_entry* const was = store(lost.id);
    return std::any_of(group.begin(), group.end(), [&](const store_life& g) {
      const store_entry* const is = store(g.id);
      const bool apart = (was != nullptr && contains(was->clean_knew, g)) ||
                         (is != nullptr && contains(is->clean_knew, lost));
      return !apart;
    });
  };
  const auto proved_without = [&](const std::vector<store_life>& group) {
    unsigned least = factor();
    for (const store_entry* e : counted()) {
      const bool gone_itself = contains(group, e->life());
      // What a gone store had not proved to be elsewhere may have gone with it.
      if (!gone_itself || e->admitted || e->epoch > 1) least = std::min<unsigned>(least, e->proved);
      if (gone_itself) continue;
      for (const store_life& g : group) {
        if (!contains(e->clean_knew, g)) return false;
      }
    }
    const auto more = std::count_if(losses.begin(), losses.end(), [&](const store_life& lost) {
      return !contains(group, lost) && entangled(lost, group);
    });
    return group.size() + static_cast<std::size_t>(more) < least;
  };
  if (gone.empty() || proved_without(gone) || site_is_replaced(*this, gone)) return gone;
  std::vector<store_life> single;
  for (const store_life& g : gone) {
    if (proved_without({g})) single.push_back(g);
  }
  // One after the other: after the first the rest is looked at anew.
  if (single.size() > 1) single.resize(1);
  return single;
}

bool roster::merge(const roster& other, const ulid& own, formats in_force) {
  bool news = false;
  for (const auto& [id, e] : other.stores_) {
    const bool welcome = stores_.contains(id) || keeps_up(e.reads, in_force);
    news |= id != own && welcome && put(e);
  }
  for (const auto& [id, e] : other.ingesters_) news |= put(e);
  const std::uint64_t floor = floor_ms();
  for (const auto& [id, r] : other.retired_) {
    news |= retire(id, {r.epoch, is_old(r, floor) ? 0 : r.loss_ms, r.elsewhere, r.returned_ms});
  }
  // Returns are noted only by forget_old(), so that the result does not depend on the order of
  // merges.
  news |= forget_old_losses(own);
  return forget_old_ingesters() || news;
}

bool roster::forget_old(const ulid& own) {
  const bool returns = note_returns();
  const bool losses = forget_old_losses(own);
  return forget_old_ingesters() || losses || returns;
}

// A node that was declared lost and has come back under the same ID has brought its lines with it,
// because a node with an empty or restored directory gets a new ID (rule K16).
bool roster::note_returns() {
  bool changed = false;
  for (auto& [id, retired] : retired_) {
    if (counts(id)) changed |= raise(retired.returned_ms, retired.loss_ms);
  }
  for (auto& [id, ingester] : ingesters_) {
    const bool is_running = !ingester.handed_over && ingester.away_ms == 0;
    if (is_running) changed |= raise(ingester.returned_ms, ingester.given_up_ms);
  }
  return changed;
}

// What retention has removed, not a clock: so all stores come to the same.
std::uint64_t roster::floor_ms() const {
  return floors().discarded.lowest() * window_ms;
}

bool roster::forget_old_losses(const ulid& own) {
  bool news = false;
  const std::uint64_t floor = floor_ms();
  for (auto& [id, r] : retired_) {
    if (r.loss_ms > 0 && is_old(r, floor)) {
      r.loss_ms = 0;
      news = true;
    }
    const auto at = stores_.find(id);
    if (id == own || r.loss_ms > 0 || at == stores_.end() || !retired(at->second.life())) continue;
    store_entry& e = at->second;
    if (e.gone.empty() && e.clean_knew.empty() && e.clean_saw.empty()) continue;
    e.gone.clear();
    e.clean_knew.clear();
    e.clean_saw.clear();
    news = true;
  }
  return news;
}

bool roster::forget_old_ingesters() {
  if (ingesters_.size() <= ingesters_kept) return false;
  const auto is_old = [floor = floor_ms()](const auto& in) {
    const ingester_entry& e = in.second;
    const std::uint64_t newest = std::max({e.away_ms, e.low_water.ms, e.given_up_ms});
    return e.away_ms > 0 && newest + ingester_forgotten_ms < floor;
  };
  return std::erase_if(ingesters_, is_old) > 0;
}

bool roster::put(store_entry e) {
  if (!ascending(e.gone) || !ascending(e.clean_knew) || e.epoch == 0) return false;
  if (e.clean_saw.size() > roster_gone_max) return false;
  const auto at = stores_.find(e.id);
  if (at == stores_.end()) {
    if (stores_.size() >= roster_entries_max) return false;
    stores_.emplace(e.id, std::move(e));
    return true;
  }
  const auto age = [](const store_entry& s) { return std::make_pair(s.epoch, s.revision); };
  // A store of an older version passes entries on without what it does not know.
  if (age(e) == age(at->second)) {
    const bool reads = raise(at->second.reads, e.reads);
    const bool columns = raise(at->second.columns, e.columns);
    const bool templates = raise(at->second.templates, e.templates);
    const bool floors = e.removed && !at->second.removed;
    if (floors) at->second.removed = std::move(e.removed);
    const bool cuts = e.cuts && !at->second.cuts;
    if (cuts) at->second.cuts = std::move(e.cuts);
    const bool site = raise(at->second.site, e.site);
    const bool spread = raise(at->second.spread, e.spread);
    const bool name = raise(at->second.name, e.name);
    return raise(at->second.retain_ms, e.retain_ms) || reads || columns || floors || cuts || site ||
           spread || templates || name;
  }
  if (age(e) < age(at->second)) return false;
  at->second = std::move(e);
  return true;
}

bool roster::put(const ingester_entry& e) {
  const auto at = ingesters_.find(e.id);
  if (at == ingesters_.end()) {
    if (ingesters_.size() >= roster_entries_max) return false;
    ingesters_.emplace(e.id, e);
    return true;
  }
  ingester_entry& is = at->second;
  bool news = raise(is.low_water, e.low_water);
  news |= raise(is.given_up_ms, e.given_up_ms);
  news |= raise(is.returned_ms, e.returned_ms);
  news |= raise(is.last_word, e.last_word);
  const auto age = [](const ingester_entry& i) {
    return std::make_tuple(i.incarnation, i.starts, i.handed_over);
  };
  if (age(e) == age(is)) {
    news |= raise(is.reads, e.reads);
    news |= raise(is.stopped, e.stopped);
    news |= raise(is.name, e.name);
    return raise(is.away_ms, e.away_ms) || news;
  }
  if (age(e) > age(is)) {
    is.incarnation = e.incarnation;
    is.starts = e.starts;
    is.handed_over = e.handed_over;
    is.away_ms = e.away_ms;
    is.api = e.api;
    is.queue_starts = e.queue_starts;
    is.reads = e.reads;
    is.stopped = e.stopped;
    is.name = e.name;
    news = true;
  }
  return news;
}

bool roster::retire(const ulid& id, const retirement& r) {
  if (retired_.size() >= roster_entries_max && !retired_.contains(id)) return false;
  retirement& is = retired_[id];
  const bool same = r.epoch == is.epoch && raise(is.elsewhere, r.elsewhere);
  const bool epoch = raise(is.epoch, r.epoch);
  if (epoch) is.elsewhere = r.elsewhere;
  const bool loss = raise(is.loss_ms, r.loss_ms);
  const bool returned = raise(is.returned_ms, r.returned_ms);
  return epoch || loss || same || returned;
}

}  // namespace oklog::cluster
