// Finds the matches of a query in a batch that has just arrived.
#pragma once

#include <vector>

#include "oklog/query/query.h"
#include "oklog/record/batch.h"
#include "oklog/record/erased_records.h"

namespace oklog::node {

// Calls fn(record) for each match, with the set of labels that made it match. Returns false if some
// records were skipped because their labels are unknown. A stream outlives query::erased, so
// `erased` is the current list; it may be null.
template <class Fn>
bool for_matches(const query& q, const erased_ptr& erased, const batch& records, Fn&& fn) {
  std::vector<text_hit> found;
  q.match->find(records, found);
  if (found.empty()) return true;
  bool all_known = true;
  auto next = found.begin();
  std::uint32_t n = 0;
  std::uint64_t stream = ~0ULL;  // no stream has this id
  std::string_view topic;
  where_clause::choice choice{wanted::yes};
  labels_ptr by;
  records.for_each([&](record_view r) {
    if (next == found.end() || next->record != n++) return;
    ++next;
    if (!q.wants_topic(r.topic) || (erased && erased->has(r))) return;
    if (q.where.asks_records() && (stream != r.id.stream() || topic != r.topic)) {
      stream = r.id.stream();
      topic = r.topic;
      choice = q.where.narrow(q.where.decide(stream, &records.labels(), nullptr), r.topic);
      const bool first = r.labels == nullptr || choice.by == r.labels->get();
      by = choice.by == nullptr || first ? nullptr : std::make_shared<const label_set>(*choice.by);
    }
    const wanted is = choice.open == 0 ? choice.is : q.where.decide(choice, r.text);
    if (is == wanted::unknown) all_known = false;
    if (is != wanted::yes) return;
    if (by) r.labels = &by;
    fn(r);
  });
  return all_known;
}

}  // namespace oklog::node
