#include "node/query/query_plan.h"

#include <algorithm>
#include <span>
#include <tuple>
#include <utility>

#include "oklog/base/invariant.h"
#include "oklog/store/placement.h"

namespace oklog::node {
namespace {

using copy_standing = plan_copy::standing;

// What reading of one's own disk costs, where the same from another node costs 1.
constexpr double own_cost = 0.75;

bool may_be_asked(const plan_copy::holder& h) {
  return h.is == copy_standing::fresh || h.is == copy_standing::slow;
}

}  // namespace

// A year has tens of thousands of replicas, so this sorts them instead of putting them into a map.
query_plan::query_plan(const std::vector<listed_store>& stores, bool labels)
    : stores_(stores), labels_(labels), load_(stores.size()), troubles_(stores.size()) {
  std::vector<std::tuple<partition, std::size_t, const known_copy*>> replicas;
  for (std::size_t i = 0; i < stores.size(); ++i) {
    for (const auto& day : stores[i].days) {
      for (const known_copy& c : day->copies) replicas.emplace_back(c.where, i, &c);
    }
  }
  std::stable_sort(replicas.begin(), replicas.end());
  std::size_t first = 0;  // This is the first copy of the current partition.
  for (const auto& [where, store, c] : replicas) {
    if (first < copies_.size() && copies_[first].where != where) {
      plan_partition(std::exchange(first, copies_.size()));
    }
    const auto is_equal = [labels, &digests = c->digests](const copy_digests& other) {
      return labels ? other == digests : other.records == digests.records;
    };
    std::size_t n = first;
    while (n < copies_.size() && !is_equal(known_[n]->digests)) ++n;
    if (n == copies_.size()) {
      const std::uint64_t labelled = labels ? c->digests.labels.count : 0;
      copies_.push_back({where, c->digests.records, c->bytes, labelled, false, {}, 0});
      copies_.back().ids = c->extent.ids;
      known_.push_back(c);
    }
    copies_[n].holders.push_back({store, copy_standing::fresh});
  }
  plan_partition(first);
}

// Chooses readers for the copies from `first` on, which all belong to one partition. Partitions are
// planned in the order of time, so the stores take turns.
void query_plan::plan_partition(std::size_t first) {
  const std::span<plan_copy> some = std::span(copies_).subspan(first);
  // If each copy knows all labels, or none knows any, each store can decide for itself.
  const auto lacks = [](const plan_copy& c) { return c.labelled < c.digest.count; };
  const auto knows = [](const plan_copy& c) { return c.labelled > 0; };
  const bool undecided =
      some.size() > 1 && std::ranges::any_of(some, lacks) && std::ranges::any_of(some, knows);
  for (plan_copy& copy : some) {
    copy.undecided = undecided;
    copy.reader = choose(copy, stores_.size(), true)->store;
    load_[copy.reader] += copy.bytes;
  }
}

double query_plan::cost(std::size_t store, std::uint64_t bytes) const {
  return static_cast<double>(load_[store] + bytes) * (stores_[store].own ? own_cost : 1.0);
}

// The least troubled, then the least laden; of equals the one that the copy's rank names, so that
// small queries of one hour do not all go to the same store.
plan_copy::holder* query_plan::choose(plan_copy& copy, std::size_t but, bool or_bucket) {
  plan_copy::holder* best = nullptr;
  const auto better = [&](const plan_copy::holder& a, const plan_copy::holder& b) {
    const auto rank = [&](const plan_copy::holder& h) {
      return std::tuple(is_bucket(h.store), h.is, troubles_[h.store], cost(h.store, copy.bytes));
    };
    if (rank(a) != rank(b)) return rank(a) < rank(b);
    return rendezvous_weight(copy.where, stores_[a.store].id) >
           rendezvous_weight(copy.where, stores_[b.store].id);
  };
  for (plan_copy::holder& h : copy.holders) {
    if (h.store == but || !may_be_asked(h) || (is_bucket(h.store) && !or_bucket)) continue;
    if (best == nullptr || better(h, *best)) best = &h;
  }
  return best;
}

void query_plan::plan_sums(const id_stretch& range, id_stretches queued) {
  const std::vector<plan_copy> whole = std::exchange(copies_, {});
  const std::vector<copy_surplus> surplus = surplus_of(known_, labels_);
  std::fill(load_.begin(), load_.end(), 0);
  for (const count_part& part : cut_for_count(range, std::move(queued), surplus, stores_.size())) {
    add_part(part, whole, surplus);
  }
}

void query_plan::add_part(const count_part& part, const std::vector<plan_copy>& whole,
                          const std::vector<copy_surplus>& surplus) {
  constexpr std::size_t absent = ~std::size_t{0};
  std::vector<std::size_t> added(whole.size(), absent);  // This maps `whole` to `copies_`.
  for (std::size_t n = 0; n < whole.size(); ++n) {
    if (!whole[n].ids.meets(part.ids)) continue;
    added[n] = copies_.size();
    plan_copy& copy = copies_.emplace_back(whole[n]);
    copy.part = part.ids;
    copy.ids = copy.ids.within(part.ids);
  }
  std::vector<std::pair<ulid, std::size_t>> read;  // Each copy is paired with its first ID.
  for (std::size_t n = 0; n < whole.size(); ++n) {
    const std::size_t at = added[n];
    if (at == absent) continue;
    const std::size_t fullest = surplus[n].fullest;
    const bool has_fuller = fullest != n && added[fullest] != absent && !whole[n].undecided;
    copies_[at].spare = has_fuller && !surplus[n].ids.meets(part.ids);
    if (copies_[at].spare) {
      copies_[added.at(fullest)].spares.push_back(at);
    } else {
      read.emplace_back(copies_[at].ids.min, at);
    }
  }
  std::sort(read.begin(), read.end());
  std::vector<std::size_t> overlapping;
  for (auto next = read.begin(); next != read.end(); overlapping.clear()) {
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
  const plan_copy::holder* const chosen = choose(all, stores_.size(), false);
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
      return h.store != store && !is_bucket(h.store) && may_be_asked(h);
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
  INVARIANT(next->store != store && next->is != copy_standing::failed,
            "K20: a replica that has failed is not read again");
  copy.reader = next->store;
  copy.summed = false;
  load_[next->store] += copy.bytes;
  instead[next->store].push_back(n);
  return true;
}

}  // namespace oklog::node
