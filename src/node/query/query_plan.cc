#include "node/query/query_plan.h"

#include <algorithm>
#include <tuple>
#include <utility>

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

copy_extent extent_in(const listed_store& store, const partition& where) {
  const auto told = store.extents.find(where);
  if (told != store.extents.end()) return told->second;
  return {id_stretch::of_ms(where.window * window_ms, (where.window + 1) * window_ms - 1), {}};
}

}  // namespace

query_plan::query_plan(const std::vector<listed_store>& stores, bool labels)
    : labels_(labels), load_(stores.size()), troubles_(stores.size()) {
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
        known_.push_back(
            {p.where, {p.digest, p.labels.value_or(set_digest())}, extent_in(stores[i], p.where)});
        copies_.back().ids = known_.back().extent.ids;
      }
      copies_[at->second].holders.push_back({i, copy_standing::fresh});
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

void query_plan::plan_sums(const id_stretch& range, id_stretches queued) {
  const std::vector<plan_copy> whole = std::exchange(copies_, {});
  const std::vector<copy_surplus> surplus = surplus_of(known_, labels_);
  std::fill(load_.begin(), load_.end(), 0);
  for (const count_part& part : cut_for_count(range, std::move(queued), surplus, ids_.size())) {
    add_part(part, whole, surplus);
  }
}

void query_plan::add_part(const count_part& part, const std::vector<plan_copy>& whole,
                          const std::vector<copy_surplus>& surplus) {
  std::map<std::size_t, std::size_t> added;  // by its number in `whole`
  for (std::size_t n = 0; n < whole.size(); ++n) {
    if (!whole[n].ids.meets(part.ids)) continue;
    added[n] = copies_.size();
    plan_copy& copy = copies_.emplace_back(whole[n]);
    copy.part = part.ids;
    copy.ids = copy.ids.within(part.ids);
  }
  std::multimap<ulid, std::size_t> read;  // by its first id
  for (const auto& [n, at] : added) {
    const std::size_t fullest = surplus[n].fullest;
    const bool has_fuller = fullest != n && added.contains(fullest) && !whole[n].undecided;
    copies_[at].spare = has_fuller && !surplus[n].ids.meets(part.ids);
    if (copies_[at].spare) {
      copies_[added.at(fullest)].spares.push_back(at);
    } else {
      read.emplace(copies_[at].ids.min, at);
    }
  }
  for (auto next = read.begin(); next != read.end();) {
    std::vector<std::size_t> overlapping;
    for (ulid last = next->first; next != read.end() && next->first <= last; ++next) {
      overlapping.push_back(next->second);
      last = std::max(last, copies_[next->second].ids.max);
    }
    keep_together(overlapping, !part.queued);
  }
}

// Gives them to one store, if there is one that holds them all.
void query_plan::keep_together(const std::vector<std::size_t>& copies, bool may_sum) {
  plan_copy all = copies_[copies.front()];
  all.bytes = 0;
  for (const std::size_t n : copies) {
    all.bytes += copies_[n].bytes;
    std::erase_if(all.holders, [&](const plan_copy::holder& h) {
      return std::ranges::count(copies_[n].holders, h.store, &plan_copy::holder::store) == 0;
    });
  }
  const plan_copy::holder* const chosen = choose(all, ids_.size(), false);
  for (const std::size_t n : copies) {
    plan_copy& copy = copies_[n];
    if (chosen != nullptr) copy.reader = chosen->store;
    load_[copy.reader] += copy.bytes;
    may_sum = may_sum && !copy.undecided && copy.reader == copies_[copies.front()].reader;
  }
  for (const std::size_t n : copies) copies_[n].summed = may_sum;
}

query_plan::shares query_plan::reading() const {
  shares all;
  for (std::size_t n = 0; n < copies_.size(); ++n) {
    if (!copies_[n].spare) all[copies_[n].reader].push_back(n);
  }
  for (auto& [store, copies] : all) {
    std::stable_sort(copies.begin(), copies.end(), [&](std::size_t a, std::size_t b) {
      return copies_[a].where < copies_[b].where;
    });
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
    if (reassign(n, store, what, instead)) continue;
    left.push_back(n);
    if (what != trouble::failed) continue;
    for (const std::size_t spare : copy.spares) (void)reassign(spare, store, what, instead);
  }
  return instead;
}

// False if no other store can read it.
bool query_plan::reassign(std::size_t n, std::size_t store, trouble what, shares& instead) {
  plan_copy& copy = copies_[n];
  plan_copy::holder* const next = choose(copy, store, what == trouble::failed);
  if (next == nullptr) return false;
  // One that was slow before is asked once more, and then waited for.
  if (next->is == copy_standing::slow) next->is = copy_standing::slow_again;
  copy.reader = next->store;
  copy.summed = false;
  load_[next->store] += copy.bytes;
  instead[next->store].push_back(n);
  return true;
}

}  // namespace oklog::node
