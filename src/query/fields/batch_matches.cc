#include <algorithm>
#include <iterator>
#include <map>

#include "oklog/query/batch_prefilter.h"

namespace oklog {
namespace {

std::string_view text_of_hit(const batch& records, const text_hit& hit) {
  return std::string_view(records.text()).substr(hit.begin, hit.size);
}

// Calls fn(record) for each hit, without reading the records between them.
template <class Fn>
void for_hit_records(const batch& records, const std::vector<text_hit>& hits, Fn&& fn) {
  auto run = records.runs().begin();
  std::uint32_t first = 0;  // The index of the first record of `run`.
  for (const text_hit& hit : hits) {
    for (; hit.record >= first + run->count; ++run) first += run->count;
    record_view r;
    r.id = ulid::make(run->ms, run->stream, run->seq + (hit.record - first));
    r.topic = records.topics()[run->topic];
    r.text = text_of_hit(records, hit);
    r.labels = records.labels().find(r.topic, run->stream);
    r.continuation = std::ranges::binary_search(records.continuations(), hit.record);
    if (!records.added().empty()) r.added = records.added().of(hit.record, hit.size);
    fn(r);
  }
}

struct live_choice {
  live_choice(const query& q, const batch& records, const record_view& r) {
    if (!q.wants_topic(r.topic)) choice.is = wanted::no;
    if (choice.is == wanted::no || !q.where.asks_records()) return;
    choice =
        q.where.narrow(q.where.decide(r.topic, r.id.stream(), &records.labels(), nullptr), r.topic);
    if (choice.by == nullptr || r.labels == nullptr || choice.by == r.labels->get()) return;
    by = std::make_shared<const label_set>(*choice.by);
  }

  where_clause::choice choice;
  labels_ptr by;  // Set only if the match is due to a label set other than the stream's first.
};

}  // namespace

bool for_matches(const query& q, const erased_ptr& erased, const batch& records,
                 const batch_candidates& among, const std::function<void(record_view)>& take) {
  std::vector<text_hit> hits;
  if (among) {
    std::ranges::copy_if(*among, std::back_inserter(hits), [&](const text_hit& hit) {
      return q.match->matches(text_of_hit(records, hit));
    });
  } else {
    q.match->find(records, hits);
  }
  bool all_known = true;
  std::map<std::pair<std::uint64_t, std::string_view>, live_choice> streams;
  for_hit_records(records, hits, [&](record_view r) {
    const live_choice& of =
        streams.try_emplace({r.id.stream(), r.topic}, q, records, r).first->second;
    if (of.choice.is == wanted::no || (erased && erased->has(r))) return;
    const wanted is = of.choice.open == 0 ? of.choice.is : q.where.decide(of.choice, r.text);
    if (is == wanted::unknown) all_known = false;
    if (is != wanted::yes) return;
    if (of.by) r.labels = &of.by;
    take(r);
  });
  return all_known;
}

}  // namespace oklog
