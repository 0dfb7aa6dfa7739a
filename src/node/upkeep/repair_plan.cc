#include "node/upkeep/repair_plan.h"

#include <algorithm>
#include <set>

namespace oklog::node {
namespace {

struct listed {
  const store_view* by;
  const catalogue_partition* held;
};

// nullptr where it was not listed a pass ago.
const catalogue_partition* before(const repair_view& v, const std::string& store,
                                  const partition& where) {
  const auto at = v.old.find(store);
  return at == v.old.end() ? nullptr : at->second.find(where);
}

bool unchanged(const repair_view& v, const std::string& store, const catalogue_partition& now) {
  const catalogue_partition* was = before(v, store, now.where);
  return was != nullptr && was->same_as(now);
}

bool listed_before(const catalogue_partition* was, const hash128& hash) {
  return was != nullptr &&
         std::any_of(was->segments.begin(), was->segments.end(),
                     [&hash](const catalogue_segment& s) { return s.hash == hash; });
}

class planner {
 public:
  explicit planner(const repair_view& v) : v_(v) {}

  repair_plan run() {
    std::set<partition> all;
    for (const catalogue_partition& p : v_.own.partitions) all.insert(p.where);
    for (const store_view& s : v_.others) {
      for (const catalogue_partition& p : s.held.partitions) all.insert(p.where);
    }
    for (auto at = all.rbegin(); at != all.rend(); ++at) look_at(*at);
    if (names(v_.homes, v_.own.store_id) || !v_.own.partitions.empty()) plan_.share = share_;
    return std::move(plan_);
  }

 private:
  void look_at(const partition& where) {
    own_ = v_.own.find(where);
    copies_.clear();
    for (const store_view& s : v_.others) {
      const catalogue_partition* p = s.held.find(where);
      if (p != nullptr) copies_.push_back({&s, p});
    }
    std::stable_sort(copies_.begin(), copies_.end(), [](const listed& a, const listed& b) {
      return a.held->digest.count > b.held->digest.count;
    });
    awaited_ = v_.awaited.contains(where);
    topics_ = topics_of_copies();
    if (has_let_go(v_.own, where)) return;
    ++plan_.partitions;
    const bool lists_spread = !all_comparable() && keep_waiting("lists " + format(where));
    const bool too_few = lists_spread ? surely_too_few(where) : holders(where) < v_.factor;
    if (too_few) plan_.under_replicated.insert(where);
    if (too_few && has_too_few_records(where)) plan_.lacks_replicas = true;
    homes_ = home_set(where);
    const bool at_home = names(homes_, v_.own.store_id);
    if (own_ != nullptr) (at_home ? share_.held_bytes : share_.surplus_bytes) += own_->bytes;
    if (!at_home) return;
    share_.missing_bytes += missing_bytes();
    repair_task task{where, {}, topics_, awaited_};
    for (const listed& copy : copies_) {
      const bool comparable = v_.own.comparable_with(*copy.held);
      if (lists_spread && !comparable) continue;
      repair_copy wanted{copy.by->held.store_id, copy.by->api, wanted_of(copy), comparable};
      if (!wanted.segments.empty()) task.copies.push_back(std::move(wanted));
    }
    if (!task.copies.empty()) plan_.tasks.push_back(std::move(task));
  }

  // Judged by records: equal copies differ in size until they are merged.
  std::uint64_t missing_bytes() const {
    if (copies_.empty()) return 0;
    const catalogue_partition& best = *copies_.front().held;
    if (own_ == nullptr) return best.bytes;
    if (own_->digest.count >= best.digest.count || !lacks_any(*own_)) return 0;
    const double held =
        static_cast<double>(own_->digest.count) / static_cast<double>(best.digest.count);
    return best.bytes - static_cast<std::uint64_t>(held * static_cast<double>(best.bytes));
  }

  bool comparable_with_copies(const store_catalogue& store) const {
    const auto comparable = [&store](const listed& c) { return store.comparable_with(*c.held); };
    return (own_ == nullptr || store.comparable_with(*own_)) &&
           std::ranges::all_of(copies_, comparable);
  }

  // Rule E7.
  bool all_comparable() const {
    const partition& where = own_ != nullptr ? own_->where : copies_.front().held->where;
    return comparable_with_copies(v_.own) &&
           std::ranges::all_of(v_.others, [&](const store_view& s) {
             return has_let_go(s.held, where) || comparable_with_copies(s.held);
           });
  }

  // While lists spread, a store without a copy may have erased all of it.
  bool surely_too_few(const partition& where) const {
    const auto may_hold = [&](const store_catalogue& store) {
      if (has_let_go(store, where)) return true;
      const catalogue_partition* held = store.find(where);
      return held != nullptr ? held->counts() : !comparable_with_copies(store);
    };
    unsigned most = may_hold(v_.own) ? 1 : 0;
    for (const store_view& s : v_.others) most += may_hold(s.held) ? 1 : 0;
    return most < v_.factor || v_.under_replicated.contains(where);
  }

  // Returns true if the stores together hold too few records for each to have enough replicas.
  // Replicas that merely differ, as they do after a store has missed some writes, do not prove
  // that. Data that is newer than the last pass is not required, because it may be on its way.
  bool has_too_few_records(const partition& where) const {
    std::uint64_t replicas = v_.factor;
    std::vector<const store_catalogue*> stores{&v_.own};
    for (const store_view& s : v_.others) {
      if (has_let_go(s.held, where)) {
        replicas -= std::min<std::uint64_t>(replicas, 1);
      } else if (s.held.find(where) != nullptr) {
        stores.push_back(&s.held);
      }
    }
    const auto is_short_of = [&](std::uint64_t records, const ulid& min, const ulid& max) {
      std::uint64_t held = 0;
      for (const store_catalogue* store : stores) {
        const catalogue_partition* p = store->find(where);
        if (p != nullptr && p->counts()) held += p->records_within(min, max);
      }
      return held < records * replicas;
    };
    return std::ranges::any_of(stores, [&](const store_catalogue* store) {
      const catalogue_partition* now = store->find(where);
      if (now == nullptr) return false;
      // Until a replica is merged, its total may count a record twice, but one segment never does.
      const bool is_exact = now->settled && unchanged(v_, store->store_id, *now);
      if (is_exact && is_short_of(now->digest.count, ulid_min, ulid_max)) return true;
      const catalogue_partition* was = before(v_, store->store_id, where);
      return std::ranges::any_of(now->segments, [&](const catalogue_segment& s) {
        return listed_before(was, s.hash) && is_short_of(s.records, s.min, s.max);
      });
    });
  }

  topic_set topics_of_copies() const {
    topic_set all{{}, false};
    if (own_ != nullptr) all = own_->topics;
    for (const listed& c : copies_) all.add(c.held->topics);
    return all;
  }

  // Whether that store would throw the partition away (rules K12, B4).
  bool has_let_go(const store_catalogue& store, const partition& where) const {
    return !awaited_ && store.passed(where.window, topics_);
  }

  // The first by rank, but those that have no room for what they lack of it (rule K7).
  std::vector<std::string> home_set(const partition& where) const {
    std::vector<std::string> able = v_.homes;
    std::erase_if(able, [&](const std::string& s) { return v_.full.contains(s) && is_short(s); });
    return write_set(where, std::move(able), v_.factor, v_.sites);
  }

  // Of one that does not answer nobody knows: a short absence moves nothing.
  bool is_short(const std::string& store) const {
    const catalogue_partition* held = store == v_.own.store_id ? own_ : nullptr;
    for (const listed& c : copies_) {
      if (c.by->held.store_id == store) held = c.held;
    }
    if (held != nullptr) return !held->counts() || lacks_any(*held);
    return store == v_.own.store_id ||
           std::any_of(v_.others.begin(), v_.others.end(),
                       [&](const store_view& s) { return s.held.store_id == store; });
  }

  // Stores that hold the most that is known. While it is written to, or not merged yet, all count
  // that lack nothing which has been listed for a pass, as far as counts show: what is newer is
  // on its way, and what a lost store may have held alone is in doubt for its holders
  // (copy_proof.h). A damaged copy is none, nor is one that is about to go.
  unsigned holders(const partition& where) const {
    unsigned expired = 0;  // they would throw it away
    for (const store_view& s : v_.others) expired += has_let_go(s.held, where) ? 1 : 0;
    std::vector<const catalogue_partition*> all;
    bool at_rest = true;
    if (own_ != nullptr && own_->counts()) {
      all.push_back(own_);
      at_rest = own_->settled && unchanged(v_, v_.own.store_id, *own_);
    }
    for (const listed& c : copies_) {
      if (has_let_go(c.by->held, where) || !c.held->counts()) continue;
      all.push_back(c.held);
      at_rest = at_rest && c.held->settled && unchanged(v_, c.by->held.store_id, *c.held);
    }
    known_of most;
    unsigned best = 0;
    for (const auto* p : all) {
      const auto same = [p](const auto* other) { return p->same_as(*other); };
      const auto n = static_cast<unsigned>(std::count_if(all.begin(), all.end(), same));
      best = most < amount(*p) ? n : std::max(best, amount(*p) == most ? n : 0);
      most = std::max(most, amount(*p));
    }
    if (at_rest) return expired + best;
    const auto whole = [&](const auto* p) { return !lacks_any(*p); };
    return expired + static_cast<unsigned>(std::count_if(all.begin(), all.end(), whole));
  }

  // Records, and those whose labels are known.
  using known_of = std::pair<std::uint64_t, std::uint64_t>;
  static known_of amount(const catalogue_partition& p) {
    return {p.digest.count, p.labels ? p.labels->count : 0};
  }

  // A segment holds each of its records once: whoever has room for fewer there lacks some.
  static bool lacks(const catalogue_partition& held, const catalogue_segment& s) {
    return held.records_within(s.min, s.max) < s.records;
  }

  // Something that another store has listed for a pass.
  bool lacks_any(const catalogue_partition& held) const {
    for (const listed& c : copies_) {
      if (lacks_some_of(held, *c.held, before(v_, c.by->held.store_id, held.where))) return true;
    }
    return own_ != nullptr && lacks_some_of(held, *own_, before(v_, v_.own.store_id, held.where));
  }

  static bool lacks_some_of(const catalogue_partition& held, const catalogue_partition& other,
                            const catalogue_partition* was) {
    return &held != &other && std::any_of(other.segments.begin(), other.segments.end(),
                                          [&](const catalogue_segment& s) {
                                            return !s.damaged && listed_before(was, s.hash) &&
                                                   lacks(held, s);
                                          });
  }

  std::vector<catalogue_segment> wanted_of(const listed& copy) {
    std::vector<catalogue_segment> wanted;
    if (own_ != nullptr && own_->same_as(*copy.held)) return wanted;
    const catalogue_partition* was = before(v_, copy.by->held.store_id, copy.held->where);
    const bool whole = sets_differ(copy) && !leave_alone(copy);
    for (const catalogue_segment& s : copy.held->segments) {
      const bool lacking = own_ == nullptr || lacks(*own_, s) || meets_gap(s);
      if (s.damaged || !(whole || lacking)) continue;
      if (listed_before(was, s.hash)) {
        wanted.push_back(s);
      } else {
        plan_.more_to_come = true;
      }
    }
    return wanted;
  }

  bool meets_gap(const catalogue_segment& s) const {
    const auto gaps = v_.gaps.find(own_->where);
    return gaps != v_.gaps.end() &&
           std::any_of(gaps->second.begin(), gaps->second.end(),
                       [&s](const auto& gap) { return gap.first <= s.max && s.min <= gap.second; });
  }

  bool sets_differ(const listed& copy) const {
    return own_ != nullptr && own_->settled && copy.held->settled &&
           own_->comparable_with(*copy.held) && unchanged(v_, v_.own.store_id, *own_) &&
           unchanged(v_, copy.by->held.store_id, *copy.held);
  }

  bool leave_alone(const listed& copy) {
    const std::string& store = copy.by->held.store_id;
    if (amount(*copy.held) >= amount(*own_) || !names(homes_, store)) return false;
    return keep_waiting(store + " " + format(own_->where));
  }

  // Counts one more pass in a row of waiting for that. False once patience has run out.
  bool keep_waiting(const std::string& key) {
    const auto at = v_.waits.find(key);
    const unsigned passes = at == v_.waits.end() ? 0 : at->second;
    plan_.waits[key] = std::min(passes + 1, v_.patience);
    return passes < v_.patience;
  }

  const repair_view& v_;
  repair_plan plan_;
  store_share share_;
  const catalogue_partition* own_ = nullptr;
  std::vector<listed> copies_;
  topic_set topics_;
  bool awaited_ = false;
  std::vector<std::string> homes_;
};

}  // namespace

repair_plan plan_repair(const repair_view& view) {
  return planner(view).run();
}

}  // namespace oklog::node
