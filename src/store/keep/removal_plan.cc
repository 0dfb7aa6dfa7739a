#include "oklog/store/removal_plan.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "oklog/base/invariant.h"

namespace oklog {
namespace {

// Calls `fn` once for each group of these topics that has its own retention cutoff.
template <class Fn>
void for_each_floor(const topic_set& topics, Fn fn) {
  for (const std::string& topic : topics.named) fn(topic_set{{topic}, false});
  if (topics.others) fn(topic_set{});
}

topic_set all_topics_of(const topic_floors& floors) {
  topic_set all;
  for (const auto& [topic, floor] : floors.named()) all.named.push_back(topic);
  return all;
}

// Partitions with the same window and the same retention period are removed together.
struct removal_group {
  std::uint64_t window = 0;
  duration disk{};
  bool spared = false;
  friend auto operator<=>(const removal_group&, const removal_group&) = default;

  double share_used(wall_time now) const {
    const auto end_ms = static_cast<std::int64_t>((window + 1) * window_ms);
    const auto time_ms = std::chrono::ceil<std::chrono::milliseconds>(disk).count();
    return static_cast<double>(unix_ms(now) - end_ms) /
           static_cast<double>(std::max<std::int64_t>(time_ms, 1));
  }
};
using removal_groups = std::map<removal_group, std::uint64_t>;  // Maps to the size in bytes.

// Removes groups from `staying` until the remaining groups fit the size limit.
void make_fit(removal_groups& staying, std::uint64_t newest, const removal_terms& terms) {
  std::uint64_t left = 0;
  std::vector<removal_group> order;
  for (const auto& [group, bytes] : staying) {
    left += bytes;
    if (group.window != newest && !group.spared) order.push_back(group);
  }
  if (terms.retain_bytes == 0 || left <= terms.retain_bytes) return;
  std::stable_sort(order.begin(), order.end(), [&terms](const auto& a, const auto& b) {
    return a.share_used(terms.now) > b.share_used(terms.now);
  });
  for (const removal_group& group : order) {
    if (left <= terms.retain_bytes) break;
    REACHED("the size limit deleted a partition early");
    left -= staying.extract(group).mapped();
  }
}

std::uint64_t bytes_of_named(const held_partition& p, std::size_t i) {
  return p.named_bytes.empty() ? p.bytes : p.named_bytes[i];
}

// Finds the partitions that are exempt from the size limit (rule K34). The limit is split equally
// among topics with a rule, plus one share for the rest, so the exempt data always fits within it.
class equal_shares {
 public:
  equal_shares(std::vector<const held_partition*> held, const removal_terms& terms)
      : held_(std::move(held)) {
    bool others = false;
    for (const held_partition* p : held_) {
      others = others || p->topics.others;
      for (std::size_t i = 0; i < p->topics.named.size(); ++i) {
        const std::string& topic = p->topics.named[i];
        const bool has_rule = terms.rules.topics().contains(topic);
        if (has_rule) taken_[topic] += bytes_of_named(*p, i);
        others = others || !has_rule;
      }
    }
    if (taken_.empty()) return;
    share_ = terms.retain_bytes / (taken_.size() + (others ? 1 : 0));
    std::erase_if(taken_, [this](const auto& one) { return one.second >= share_; });
  }

  std::set<const held_partition*> spared() && {
    std::vector<std::pair<std::uint64_t, const held_partition*>> by_cost;
    by_cost.reserve(held_.size());
    for (const held_partition* p : held_) by_cost.emplace_back(unspared_bytes(*p), p);
    std::ranges::sort(by_cost);
    std::set<const held_partition*> all;
    for (const auto& [cost, p] : by_cost) {
      if (charge(*p, cost)) all.insert(p);
    }
    return all;
  }

 private:
  std::uint64_t unspared_bytes(const held_partition& p) const {
    std::uint64_t rest = p.bytes;
    for (std::size_t i = 0; i < p.topics.named.size(); ++i) {
      if (taken_.contains(p.topics.named[i])) rest -= std::min(rest, bytes_of_named(p, i));
    }
    return rest;
  }
  // Charges `cost` to one of the exempt topics in `p`. Returns false if none has enough quota left.
  bool charge(const held_partition& p, std::uint64_t cost) {
    for (const std::string& topic : p.topics.named) {
      const auto at = taken_.find(topic);
      if (at == taken_.end() || at->second + cost >= share_) continue;
      at->second += cost;
      return true;
    }
    return false;
  }

  std::vector<const held_partition*> held_;
  std::map<std::string_view, std::uint64_t> taken_;  // The bytes used by each exempt topic.
  std::uint64_t share_ = 0;
};

// For each retention cutoff, tracks the first hour from then on that still awaits upload (rule B4).
class waiting_hours {
 public:
  void add(const held_partition& p, const removal_terms& terms, const topic_floors& floors) {
    for_each_floor(p.topics, [&](const topic_set& one) {
      const std::uint64_t window = p.where.window;
      if (!terms.for_bucket(window, one) || floors.passed(window, one)) return;
      first_.emplace(one.named, window);
    });
  }
  bool hold_back(const held_partition& p) const {
    bool held = false;
    for_each_floor(p.topics, [&](const topic_set& one) {
      const auto at = first_.find(one.named);
      held = held || (at != first_.end() && at->second <= p.where.window);
    });
    return held;
  }

 private:
  std::map<std::vector<std::string>, std::uint64_t> first_;
};

// Advances all retention cutoffs by age, including those of topics without lines. `at_most` is
// based on the stored data, so that a clock that is far ahead cannot move a cutoff into the future.
void raise_by_age(removal_floors& floors, std::uint64_t at_most, const removal_terms& terms) {
  for_each_floor(all_topics_of(floors.off_disk), [&](const topic_set& one) {
    const keep_time time = keep_time_of(one, terms.rules);
    const duration kept = terms.has_bucket ? time.longest() : time.disk;
    floors.discard(one, std::min(at_most, oldest_window(terms.old_by, kept)));
  });
}

// A topic whose rule was deleted keeps its own cutoffs until the shared cutoffs catch up.
void forget_unruled(removal_floors& floors, const keep_rules& rules) {
  for (const std::string& topic : all_topics_of(floors.off_disk).named) {
    const bool reached = floors.off_disk.of(topic) <= floors.off_disk.others() &&
                         floors.discarded.of(topic) <= floors.discarded.others();
    if (!reached || rules.topics().contains(topic)) continue;
    floors.off_disk.forget(topic);
    floors.discarded.forget(topic);
  }
}

}  // namespace

std::uint64_t oldest_window(wall_time old_by, duration age) {
  const std::int64_t watermark =
      unix_ms(old_by) - std::chrono::floor<std::chrono::milliseconds>(age).count();
  return watermark > 0 ? static_cast<std::uint64_t>(watermark) / window_ms : 0;
}

keep_time keep_time_of(const topic_set& topics, const keep_rules& rules) {
  const keep_time named = rules.longest_of(topics.named);
  if (!topics.others) return named;
  return {std::max(named.disk, rules.others().disk), std::max(named.bucket, rules.others().bucket)};
}

bool removal_terms::for_bucket(std::uint64_t window, const topic_set& topics) const {
  if (!has_bucket) return false;
  const duration kept = keep_time_of(topics, rules).bucket;
  return kept > duration::zero() && window >= oldest_window(old_by, kept);
}

bool removal_terms::has_expired(std::uint64_t window, const topic_set& topics) const {
  return window < oldest_window(old_by, keep_time_of(topics, rules).disk);
}

std::vector<held_partition> due_partitions(std::vector<held_partition> held,
                                           const removal_terms& terms) {
  const std::uint64_t last = oldest_window(terms.now, {}) + windows_ahead_max;
  std::erase_if(held, [last](const held_partition& p) { return p.where.window > last; });
  if (held.empty()) return held;
  const auto time_of = [&terms](const held_partition& p) {
    return keep_time_of(p.topics, terms.rules).disk;
  };
  std::vector<const held_partition*> young;
  for (const held_partition& p : held) {
    if (!terms.has_expired(p.where.window, p.topics)) young.push_back(&p);
  }
  std::set<const held_partition*> spared;
  if (terms.retain_bytes != 0) spared = equal_shares(young, terms).spared();
  const auto group_of = [&](const held_partition& p) {
    return removal_group{p.where.window, time_of(p), spared.contains(&p)};
  };
  removal_groups staying;
  for (const held_partition* p : young) staying[group_of(*p)] += p->bytes;
  make_fit(staying, held.back().where.window, terms);
  std::vector<held_partition> due;
  for (held_partition& p : held) {
    if (!staying.contains(group_of(p))) due.push_back(std::move(p));
  }
  INVARIANT(terms.retain_bytes != 0 || std::ranges::all_of(due,
                                                           [&terms](const held_partition& p) {
                                                             return terms.has_expired(
                                                                 p.where.window, p.topics);
                                                           }),
            "K12: without a size limit, only expired partitions are deleted");
  return due;
}

removal_plan plan_removal(const std::vector<held_partition>& due, const removal_terms& terms,
                          const removal_floors& floors,
                          const std::function<bool(const partition&)>& in_bucket) {
  INVARIANT(std::ranges::is_sorted(due, {}, [](const held_partition& p) { return p.where.window; }),
            "K12: partitions are removed in the order of their windows");
  removal_plan plan;
  plan.floors = floors;
  std::uint64_t reached = 0;
  waiting_hours waiting;
  std::vector<const held_partition*> ready;
  for (const held_partition& p : due) {
    if (!terms.for_bucket(p.where.window, p.topics)) {
      plan.discarded.push_back(p.where);
      plan.floors.discard(p.topics, p.where.window + 1);
      reached = p.where.window + 1;
    } else if (in_bucket(p.where)) {
      ready.push_back(&p);
    } else {
      REACHED("an expired partition stayed on disk because the bucket lacked it");
      waiting.add(p, terms, floors.off_disk);
    }
  }
  for (const held_partition* p : ready) {
    REACHED_IF(waiting.hold_back(*p), "an uploaded partition waited for an older one");
    if (waiting.hold_back(*p)) continue;
    plan.saved.push_back(p->where);
    plan.floors.off_disk.raise(p->topics, p->where.window + 1);
    reached = std::max(reached, p->where.window + 1);
  }
  plan.waiting = due.size() - plan.discarded.size() - plan.saved.size();
  if (reached == 0) return plan;
  raise_by_age(plan.floors, reached, terms);
  forget_unruled(plan.floors, terms.rules);
  INVARIANT(plan.floors.off_disk.others() >= floors.off_disk.others() &&
                std::ranges::all_of(floors.off_disk.named(),
                                    [&plan](const auto& cutoff) {
                                      return plan.floors.off_disk.of(cutoff.first) >= cutoff.second;
                                    }),
            "K12: a retention cutoff never moves back");
  return plan;
}

}  // namespace oklog
