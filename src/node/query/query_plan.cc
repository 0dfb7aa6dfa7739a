#include "node/query/query_plan.h"

#include <algorithm>
#include <functional>
#include <set>
#include <tuple>

#include "oklog/store/placement.h"

namespace oklog::node {
namespace {

using copy_standing = plan_copy::standing;

// What reading of one's own disk costs, where the same from another node costs 1.
constexpr double own_cost = 0.75;

using copy_key = std::tuple<partition, std::uint64_t, hash128, std::uint64_t, hash128>;

bool may_be_asked(const plan_copy::holder& h) {
  return h.is == copy_standing::fresh || h.is == copy_standing::slow;
}

}  // namespace

query_plan::query_plan(const std::vector<listed_store>& stores, bool labels)
    : held_(stores.size()), load_(stores.size()), troubles_(stores.size()) {
  std::map<copy_key, std::size_t> known;
  for (std::size_t i = 0; i < stores.size(); ++i) {
    ids_.push_back(stores[i].id);
    own_.push_back(stores[i].own);
    if (stores[i].bucket) bucket_ = i;
    for (const catalogue_partition& p : stores[i].held.partitions) {
      const set_digest known_labels = labels ? p.labels.value_or(set_digest()) : set_digest();
      const copy_key key{p.where, p.digest.count, p.digest.sum, known_labels.count,
                         known_labels.sum};
      const auto [at, fresh] = known.try_emplace(key, copies_.size());
      if (fresh) {
        copies_.push_back({p.where, p.digest, p.bytes, known_labels.count, false, {}, 0});
      }
      copies_[at->second].holders.push_back({i, copy_standing::fresh});
      held_[i][p.where] = at->second;
    }
  }
  // In order of time, as they will be read: the stores take turns.
  for (const auto& [key, n] : known) {
    plan_copy& copy = copies_[n];
    copy.reader = choose(copy, stores.size(), true)->store;
    load_[copy.reader] += copy.bytes;
  }
  if (labels) mark_undecided();
}

// Where each copy knows all labels, or none does, each store can decide for itself.
void query_plan::mark_undecided() {
  std::map<partition, std::vector<plan_copy*>> by_partition;
  for (plan_copy& c : copies_) by_partition[c.where].push_back(&c);
  for (const auto& [where, some] : by_partition) {
    const auto lacks = [](const plan_copy* c) { return c->labelled < c->digest.count; };
    const auto knows = [](const plan_copy* c) { return c->labelled > 0; };
    const bool undecided = some.size() > 1 && std::any_of(some.begin(), some.end(), lacks) &&
                           std::any_of(some.begin(), some.end(), knows);
    for (plan_copy* c : some) c->undecided = undecided;
  }
}

double query_plan::cost(std::size_t store, std::uint64_t bytes) const {
  return static_cast<double>(load_[store] + bytes) * (own_[store] ? own_cost : 1.0);
}

// The least troubled, then the least laden; of equals the one that the copy's rank names, so that
// small queries of one hour do not all go to the same store.
plan_copy::holder* query_plan::choose(plan_copy& copy, std::size_t but, bool or_bucket) {
  plan_copy::holder* best = nullptr;
  const auto better = [&](const plan_copy::holder& a, const plan_copy::holder& b) {
    const auto rank = [&](const plan_copy::holder& h) {
      return std::tuple(h.store == bucket_, h.is, troubles_[h.store], cost(h.store, copy.bytes),
                        ~rendezvous_weight(copy.where, ids_[h.store]), h.store);
    };
    return rank(a) < rank(b);
  };
  for (plan_copy::holder& h : copy.holders) {
    if (h.store == but || !may_be_asked(h) || (h.store == bucket_ && !or_bucket)) continue;
    if (best == nullptr || better(h, *best)) best = &h;
  }
  return best;
}

std::map<std::uint64_t, std::vector<std::size_t>> query_plan::copies_by_hour() const {
  std::map<std::uint64_t, std::vector<std::size_t>> hours;
  for (std::size_t n = 0; n < copies_.size(); ++n) hours[copies_[n].where.window].push_back(n);
  return hours;
}

void query_plan::keep_hours_together() {
  std::fill(load_.begin(), load_.end(), 0);
  for (const auto& [window, copies] : copies_by_hour()) {
    plan_copy hour = copies_[copies.front()];
    hour.bytes = 0;
    for (const std::size_t n : copies) {
      hour.bytes += copies_[n].bytes;
      std::erase_if(hour.holders, [&](const plan_copy::holder& h) {
        const std::size_t* const held = find(h.store, copies_[n].where);
        return held == nullptr || *held != n;
      });
    }
    const plan_copy::holder* const chosen = choose(hour, ids_.size(), false);
    for (const std::size_t n : copies) {
      if (chosen != nullptr) copies_[n].reader = chosen->store;
      load_[copies_[n].reader] += copies_[n].bytes;
    }
  }
}

std::vector<std::vector<std::size_t>> query_plan::take_whole_hours(
    std::vector<std::size_t>& share) const {
  std::set<std::size_t> left(share.begin(), share.end());
  const auto is_left = [&left](std::size_t n) { return left.contains(n); };
  std::vector<std::vector<std::size_t>> whole;
  for (auto& [window, copies] : copies_by_hour()) {
    if (!std::ranges::all_of(copies, is_left)) continue;
    for (const std::size_t n : copies) left.erase(n);
    whole.push_back(std::move(copies));
  }
  std::erase_if(share, std::not_fn(is_left));
  return whole;
}

query_plan::shares query_plan::reading() const {
  shares all;
  for (std::size_t n = 0; n < copies_.size(); ++n) all[copies_[n].reader].push_back(n);
  for (auto& [store, copies] : all) {
    std::sort(copies.begin(), copies.end(),
              [&](std::size_t a, std::size_t b) { return copies_[a].where < copies_[b].where; });
  }
  return all;
}

bool query_plan::replaceable(std::size_t store, const std::vector<std::size_t>& copies) const {
  return std::any_of(copies.begin(), copies.end(), [&](std::size_t n) {
    const auto& holders = copies_[n].holders;
    return std::any_of(holders.begin(), holders.end(), [&](const plan_copy::holder& h) {
      return h.store != store && h.store != bucket_ && may_be_asked(h);
    });
  });
}

query_plan::shares query_plan::replace(std::size_t store, trouble what,
                                       const std::vector<std::size_t>& copies,
                                       std::vector<std::size_t>& left) {
  shares instead;
  ++troubles_[store];
  for (const std::size_t n : copies) {
    plan_copy& copy = copies_[n];
    for (plan_copy::holder& h : copy.holders) {
      if (h.store != store) continue;
      const bool again = h.is != copy_standing::fresh;
      h.is = what == trouble::failed ? copy_standing::failed
                                     : (again ? copy_standing::slow_again : copy_standing::slow);
    }
    plan_copy::holder* const next = choose(copy, store, what == trouble::failed);
    if (next == nullptr) {
      left.push_back(n);
      continue;
    }
    // One that was slow before is asked once more, and then waited for.
    if (next->is == copy_standing::slow) next->is = copy_standing::slow_again;
    copy.reader = next->store;
    load_[next->store] += copy.bytes;
    instead[next->store].push_back(n);
  }
  return instead;
}

const std::size_t* query_plan::find(std::size_t store, const partition& where) const {
  if (store >= held_.size()) return nullptr;
  const auto at = held_[store].find(where);
  return at == held_[store].end() ? nullptr : &at->second;
}

}  // namespace oklog::node
