#include "oklog/erasure/erasure_set.h"

#include <algorithm>

#include "oklog/base/bytes.h"
#include "oklog/base/invariant.h"
#include "oklog/erasure/erasure_question.h"
#include "oklog/erasure/erasure_reading.h"

namespace oklog {
namespace {

hash128 digest_of_index(const erasure_index& index) {
  std::string bytes;
  for (const auto& [id, state] : index) {
    for (const std::uint64_t half : {id.hi, id.lo, state.hi, state.lo}) put_int(bytes, half);
  }
  return xxh3_128(bytes);
}

// Returns null if this version cannot interpret the query. The erasure's receipt reports this.
std::shared_ptr<const query> compiled_question(const erasure& e) {
  if (!reads_as_previewed(e.question)) return nullptr;
  auto q = erasure_query(e.question, e.facts.from, e.facts.to);
  return q ? std::make_shared<const query>(std::move(*q)) : nullptr;
}

std::size_t growing_records_of(const erasure& e) {
  return e.facts.found.takes_late_lines && !e.question.empty() ? e.list->size() : 0;
}

}  // namespace

const erasure_in_force* find_erasure(const erasures_in_force& all, const ulid& id) {
  const auto at = std::partition_point(all.each.begin(), all.each.end(),
                                       [&id](const erasure_in_force& e) { return e.id < id; });
  return at != all.each.end() && at->id == id ? &*at : nullptr;
}

erasure_ptr erasure_set::find(const ulid& id) const {
  const auto at = all_.find(id);
  return at == all_.end() ? nullptr : at->second;
}

std::size_t erasure_set::records() const {
  std::size_t sum = 0;
  for (const auto& [id, e] : all_) sum += e->list->keys().size();
  return sum;
}

std::vector<erasure_ptr> erasure_set::merge(const std::vector<erasure>& more) {
  std::map<ulid, erasure_ptr> by_id;
  for (const erasure& e : more) {
    const ulid& id = e.facts.id;
    const erasure_ptr known = find(id);
    auto next = std::make_shared<const erasure>(known ? united(*known, e) : e);
    INVARIANT(!known || std::ranges::all_of(
                            known->list->keys(),
                            [&next](const record_key& key) { return next->list->has(key); }),
              "E3: records are never removed from an erasure's list");
    const hash128 state = next->state();
    if (known && state == index_[id]) continue;
    growing_records_ += growing_records_of(*next);
    if (known) growing_records_ -= growing_records_of(*known);
    index_[id] = state;
    by_id[id] = next;
    all_[id] = std::move(next);
  }
  std::vector<erasure_ptr> changed;
  changed.reserve(by_id.size());
  for (auto& [id, e] : by_id) changed.push_back(std::move(e));
  if (changed.empty()) return changed;
  digest_ = digest_of_index(index_);
  put_in_force(changed);
  return changed;
}

void erasure_set::unite_lists(const std::vector<erasure_ptr>& changed,
                              erasures_in_force& next) const {
  std::vector<record_key> keys;
  std::vector<closed_range> closed;
  bool shortened = false;
  for (const erasure_ptr& e : changed) {
    const erasure_in_force* const before = find_erasure(*in_force_, e->facts.id);
    if (before != nullptr && before->list == e->list) continue;
    shortened = shortened || (before != nullptr && before->list->closed() != e->list->closed());
    keys.insert(keys.end(), e->list->keys().begin(), e->list->keys().end());
    closed.insert(closed.end(), e->list->closed().begin(), e->list->closed().end());
  }
  next.listed = in_force_->listed;
  if (shortened) {
    keys.insert(keys.end(), next.listed->keys().begin(), next.listed->keys().end());
    for (const auto& [id, e] : all_) {
      closed.insert(closed.end(), e->list->closed().begin(), e->list->closed().end());
    }
    next.listed = std::make_shared<erased_records>();
  }
  const erased_records added(std::move(keys), std::move(closed));
  if (!added.empty()) next.listed = std::make_shared<erased_records>(united(*next.listed, added));
}

void erasure_set::put_in_force(const std::vector<erasure_ptr>& changed) {
  auto next = std::make_shared<erasures_in_force>();
  next->each.reserve(all_.size());
  bool differs = false;
  for (const auto& [id, e] : all_) {
    const erasure_in_force* const before = find_erasure(*in_force_, id);
    const erasure_findings& found = e->facts.found;
    erasure_in_force now{id, e->facts.from, e->facts.to, e->list, {}, found.searched_everything};
    // Widen the range to cover the list, because the search also finds lines that a wrong clock
    // timestamped in the future, and a long line may begin before the range.
    if (!e->list->empty()) {
      now.from = std::min(now.from, e->list->first());
      now.to = std::max(now.to, e->list->last());
    }
    if (found.takes_late_lines && !e->question.empty() && !is_full(*e)) {
      std::shared_ptr<const query> compiled;
      if (before != nullptr)
        compiled = before->question ? before->question : before->stopped_question;
      if (!compiled) compiled = compiled_question(*e);
      (e->stopped ? now.stopped_question : now.question) = std::move(compiled);
      now.stopped = e->stopped.value_or(wall_time());
    }
    differs = differs || before == nullptr || before->list != now.list ||
              before->question != now.question ||
              before->stopped_question != now.stopped_question || before->stopped != now.stopped;
    next->each.push_back(std::move(now));
  }
  if (!differs) return;
  unite_lists(changed, *next);
  INVARIANT(std::ranges::all_of(changed,
                                [&next](const erasure_ptr& e) {
                                  return std::ranges::all_of(e->list->keys(),
                                                             [&next](const record_key& key) {
                                                               return next->listed->has(key);
                                                             });
                                }),
            "E5: the combined list has the records of every erasure");
  in_force_ = std::move(next);
}

result<> erasure_set::has_room_for(std::size_t records, const ulid& oldest) const {
  if (records > erasure_records_max) {
    return fail(errc::invalid,
                "more than " + std::to_string(erasure_records_max) +
                    " lines match, which exceeds the limit for one erasure. Erase them in parts "
                    "with -from and -to, or erase the whole topic by giving only -topic");
  }
  std::size_t erasures = 0;
  std::size_t listed = 0;
  for (const auto& [id, e] : all_) {
    const bool storable = e->list->meets(oldest, ulid_max);
    if (storable) listed += e->list->keys().size();
    if (storable || !e->question.empty()) ++erasures;
  }
  if (erasures >= erasures_max) {
    return fail(errc::invalid,
                "the cluster has reached its limit of " + std::to_string(erasures_max) +
                    " erasures. An erasure stops counting towards the limit when its lines are too "
                    "old to be stored and its query has been deleted");
  }
  if (records > 0 && listed + records > erased_records_max) {
    return fail(errc::invalid, "all erasures together can list at most " +
                                   std::to_string(erased_records_max) + " lines, and " +
                                   std::to_string(listed) +
                                   " are already listed. Erase fewer lines, or wait until the "
                                   "lines of earlier erasures are too old to be stored");
  }
  return {};
}

bool erasure_set::is_full(const erasure& e) const {
  return e.list->size() >= erasure_records_with_late_max ||
         growing_records_ >= erased_records_with_late_max;
}

}  // namespace oklog
