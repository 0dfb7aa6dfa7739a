#include "oklog/store/catalogue.h"

#include <algorithm>

#include "oklog/base/bytes.h"
#include "oklog/store/erasure_checks.h"
#include "oklog/store/store_log.h"

namespace oklog {
namespace {

set_digest listed_in_hour(const erased_records& listed, std::uint64_t window) {
  const std::uint64_t last_ms = std::min((window + 1) * window_ms - 1, ulid::ms_max);
  set_digest mark = listed.digest_of_keys(ulid::lowest(window * window_ms), ulid::highest(last_ms));
  mark.add(listed.digest_of_closed());
  return mark;
}

// Notes the hours from `from` to `to` that have listed records and no partition.
void add_erased_elsewhere(store_catalogue& c, const erased_records& listed, std::uint64_t from,
                          std::uint64_t to) {
  to = std::min(to, ulid::ms_max / window_ms);
  while (from <= to) {
    const std::span<const record_key> rest =
        listed.within(ulid::lowest(from * window_ms), ulid_max);
    if (rest.empty() || window_of(rest.front().id) > to) return;
    const std::uint64_t window = window_of(rest.front().id);
    if (c.erased_in(window) == c.closed)
      c.erased_elsewhere[window] = listed_in_hour(listed, window);
    from = window + 1;
  }
}

}  // namespace

bool catalogue_partition::sound() const {
  std::uint64_t records = 0;
  std::uint64_t labelled = 0;
  std::uint64_t sum = 0;
  for (const catalogue_segment& s : segments) {
    const bool ours = s.min <= s.max && window_of(s.min) == where.window &&
                      window_of(s.max) == where.window && s.records > 0;
    if (!ours) return false;
    records += s.records;
    labelled += s.labelled;
    sum += s.bytes;
  }
  const bool same_labels = !labels || labels->count == labelled;
  return !segments.empty() && records == digest.count && same_labels && sum == bytes;
}

bool catalogue_partition::same_as(const catalogue_partition& other) const {
  const bool both_say = labels && other.labels;
  return digest == other.digest && (!both_say || *labels == *other.labels);
}

bool catalogue_partition::comparable_with(const catalogue_partition& other) const {
  return erased == other.erased && !unchecked && !other.unchecked;
}

std::uint64_t catalogue_partition::records_within(const ulid& min, const ulid& max) const {
  std::uint64_t most = 0;
  for (const catalogue_segment& s : segments) {
    if (s.min <= max && min <= s.max) most += s.records;
  }
  return most;
}

std::uint64_t catalogue_partition::labelled_within(const ulid& min, const ulid& max) const {
  std::uint64_t most = 0;
  for (const catalogue_segment& s : segments) {
    if (s.min <= max && min <= s.max) most += s.labelled;
  }
  return most;
}

std::size_t store_catalogue::segments() const {
  std::size_t n = 0;
  for (const catalogue_partition& p : partitions) n += p.segments.size();
  return n;
}

const catalogue_partition* store_catalogue::find(const partition& where) const {
  const auto at = std::lower_bound(
      partitions.begin(), partitions.end(), where,
      [](const catalogue_partition& p, const partition& w) { return p.where < w; });
  return at != partitions.end() && at->where == where ? &*at : nullptr;
}

set_digest store_catalogue::erased_in(std::uint64_t window) const {
  const auto first =
      std::ranges::lower_bound(partitions, partition{window, 0}, {}, &catalogue_partition::where);
  if (first != partitions.end() && first->where.window == window) return first->erased;
  const auto at = erased_elsewhere.find(window);
  return at == erased_elsewhere.end() ? closed : at->second;
}

bool store_catalogue::comparable_with(const catalogue_partition& theirs) const {
  if (const catalogue_partition* ours = find(theirs.where)) return ours->comparable_with(theirs);
  return !theirs.unchecked && theirs.erased == erased_in(theirs.where.window);
}

store_catalogue store_catalogue::up_to(std::uint64_t to) const {
  store_catalogue some{store_id, floor, {}, by_topic};
  for (const catalogue_partition& p : partitions) {
    if (p.where.window <= to) some.partitions.push_back(p);
  }
  some.closed = closed;
  some.erased_elsewhere.insert(erased_elsewhere.begin(), erased_elsewhere.upper_bound(to));
  return some;
}

hash128 store_catalogue::fingerprint(std::uint64_t to) const {
  std::string bytes = store_id;
  const auto number = [&bytes](std::uint64_t n) { put_int(bytes, n); };
  const auto hash = [&](const hash128& h) {
    number(h.hi);
    number(h.lo);
  };
  const auto digest = [&](const set_digest& d) {
    number(d.count);
    hash(d.sum);
  };
  const auto text = [&](const std::string& s) {
    number(s.size());
    bytes += s;
  };
  number(floor);
  if (by_topic) {
    number(by_topic->others());
    for (const auto& [topic, window] : by_topic->named()) {
      text(topic);
      number(window);
    }
  }
  for (const catalogue_partition& p : partitions) {
    if (p.where.window > to) break;
    number(p.where.window);
    number(p.where.shard);
    digest(p.digest);
    number(p.bytes);
    // Without labels, rules, a bucket and erasures it is what older stores make of the same.
    const bool labelled = p.labels && p.labels->count > 0;
    number((p.settled ? 1U : 0U) | (p.damaged ? 2U : 0U) | (p.releasing ? 4U : 0U) |
           (labelled ? 8U : 0U) | (p.awaits_bucket ? 16U : 0U) | (p.topics.others ? 0U : 32U) |
           (p.erased.count > 0 ? 64U : 0U) | (p.unchecked ? 128U : 0U));
    for (const std::string& topic : p.topics.named) text(topic);
    if (labelled) digest(*p.labels);
    if (p.erased.count > 0) digest(p.erased);
    number(p.segments.size());
    for (const catalogue_segment& s : p.segments) {
      text(s.name);
      hash(s.hash);
      number(s.records);
      number(s.bytes);
      for (const ulid& id : {s.min, s.max}) {
        number(id.hi);
        number(id.lo);
      }
      number(s.damaged ? 1 : 0);
    }
  }
  for (const auto& [window, erased] : erased_elsewhere) {
    if (window > to) break;
    number(window);
    digest(erased);
  }
  if (closed.count > 0) digest(closed);
  return xxh3_128(bytes);
}

// Rule E7: listed records are subtracted, so a rewrite changes no digest and no count.
std::optional<catalogue_partition> store_log::describe(const partition& where) const {
  const auto at = partitions_.find(where);
  if (at == partitions_.end()) return std::nullopt;
  catalogue_partition p;
  p.where = where;
  p.settled = at->second.settled;
  p.releasing = marked_.contains(where);
  p.labels.emplace();
  p.topics = topics_of(at->second);
  p.erased = listed_in_hour(*erasures_->in_force()->listed, where.window);
  for (const auto& [name, s] : at->second.members) {
    const store_footer& f = s->footer;
    const bool damaged = damaged_.count(name) != 0;
    set_digest records = f.digest;
    set_digest labels = f.streams.labels;
    if (const holding_ptr listed = erasures_->holding(*s)) {
      records.subtract(listed->records);
      labels.subtract(listed->labels);
    } else if (!damaged) {
      // A damaged one may never be counted, and must not keep the others from being copied.
      p.unchecked = true;
    }
    if (records.count == 0) continue;
    p.segments.push_back(
        {name, f.piece_hash(), records.count, s->file_bytes, f.min, f.max, damaged, labels.count});
    p.digest.add(records);
    p.labels->add(labels);
    p.bytes += s->file_bytes;
    // Compaction leaves it out, so what overlaps it is not merged.
    if (damaged) p.settled = false;
    p.damaged = p.damaged || damaged;
  }
  return p;
}

store_catalogue store_log::catalogue(std::uint64_t from, std::uint64_t to) const {
  store_catalogue c;
  c.store_id = store_id();
  topic_floors kept = floors();
  c.floor = kept.lowest();
  if (!kept.named().empty()) c.by_topic = std::move(kept);
  for (auto at = partitions_.lower_bound({from, 0}); at != partitions_.end(); ++at) {
    if (at->first.window > to) break;
    catalogue_partition p = *describe(at->first);
    if (p.segments.empty()) continue;  // all listed, which is the same as none
    p.awaits_bucket = awaits_bucket(p);
    c.partitions.push_back(std::move(p));
  }
  c.closed = erasures_->in_force()->listed->digest_of_closed();
  add_erased_elsewhere(c, *erasures_->in_force()->listed, std::max(from, c.floor), to);
  return c;
}

}  // namespace oklog
