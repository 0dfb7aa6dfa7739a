#include "store/scan/scan_pending.h"

#include <algorithm>
#include <utility>

namespace oklog {
namespace {

constexpr std::size_t samples_max = 4096;

}  // namespace

void scan_pending::add(scan_run run) {
  if (run.empty()) return;
  bytes_ += run.bytes();
  const ulid head = run.head();
  heap_.push_back({head, std::make_unique<scan_run>(std::move(run))});
  std::ranges::push_heap(heap_, std::greater(), &waiting_run::head);
}

const ulid* scan_pending::second_lowest() const {
  if (heap_.size() == 1) return nullptr;
  return heap_.size() == 2 ? &heap_[1].head : &std::min(heap_[1].head, heap_[2].head);
}

void scan_pending::remove_first() {
  bytes_ -= heap_.front().run->bytes();
  std::ranges::pop_heap(heap_, std::greater(), &waiting_run::head);
  heap_.pop_back();
}

void scan_pending::reorder_first() {
  if (heap_.front().run->empty()) return remove_first();
  waiting_run sinking = std::move(heap_.front());
  sinking.head = sinking.run->head();
  std::size_t at = 0;
  for (std::size_t child = 1; child < heap_.size(); child = 2 * at + 1) {
    if (child + 1 < heap_.size() && heap_[child + 1].head < heap_[child].head) ++child;
    if (sinking.head <= heap_[child].head) break;
    heap_[at] = std::move(heap_[child]);
    at = child;
  }
  heap_[at] = std::move(sinking);
}

std::optional<ulid> scan_pending::nth_key(std::uint64_t n) const {
  std::size_t entries = 0;
  for (const waiting_run& waiting : heap_) entries += waiting.run->size();
  if (n == 0 || entries < n) return std::nullopt;
  std::vector<ulid> keys;
  keys.reserve(entries);
  for (const waiting_run& waiting : heap_) {
    for (const scan_entry& e : *waiting.run) keys.push_back(e.key);
  }
  std::ranges::sort(keys);
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  return keys.size() < n ? std::nullopt : std::optional(keys[n - 1]);
}

std::vector<record_view> scan_pending::equal_keys(const ulid& key) const {
  std::vector<record_view> records;
  for (const waiting_run& waiting : heap_) {
    if (waiting.head != key) continue;
    const scan_run& run = *waiting.run;
    for (const scan_entry* e = run.begin(); e != run.end() && e->key == key; ++e) {
      records.push_back(run.view(*e));
    }
  }
  // Of equal ones that counts whose labels are known (rule K28).
  std::sort(records.begin(), records.end(), [](const record_view& a, const record_view& b) {
    const auto order = compare_records(a, b);
    return order == 0 ? a.labels != nullptr && b.labels == nullptr : order < 0;
  });
  // That one gets the added part which any of them knows.
  for (std::size_t i = records.size(); i-- > 1;) {
    record_view& before = records[i - 1];
    if (knows_more(records[i], before) && compare_records(records[i], before) == 0) {
      before.added = records[i].added;
    }
  }
  const auto end = std::unique(
      records.begin(), records.end(),
      [](const record_view& a, const record_view& b) { return compare_records(a, b) == 0; });
  records.erase(end, records.end());
  return records;
}

void scan_pending::skip_key(const ulid& key) {
  while (!heap_.empty() && lowest() == key) {
    scan_run& run = *heap_.front().run;
    while (!run.empty() && run.head() == key) run.pop();
    reorder_first();
  }
}

std::optional<ulid> scan_pending::find_cut(std::size_t bytes_kept) const {
  // A sample is enough: the limit is a size, not a promise to the byte.
  struct sample {
    ulid key;
    std::size_t bytes;
  };
  std::vector<sample> samples;
  std::size_t entries = 0;
  for (const waiting_run& waiting : heap_) entries += waiting.run->size();
  const std::size_t stride = entries / samples_max + 1;
  for (const waiting_run& waiting : heap_) {
    const scan_run& run = *waiting.run;
    const std::size_t left = run.size();
    if (run.formatted()) samples.push_back({run.head(), run.bytes()});
    for (std::size_t i = 0; i < left; i += stride) {
      samples.push_back({run.begin()[i].key, run.bytes() / left * std::min(stride, left - i)});
    }
  }
  std::sort(samples.begin(), samples.end(),
            [](const sample& a, const sample& b) { return a.key < b.key; });
  std::size_t kept = 0;
  for (const sample& s : samples) {
    if (kept >= bytes_kept && lowest() < s.key) return s.key;
    kept += s.bytes;
  }
  // One run's samples may all lie at its lowest key: the next one that exists will do.
  std::optional<ulid> cut;
  const auto lower = [&](const ulid& key) {
    if (!(lowest() < key)) return false;
    if (!cut || key < *cut) cut = key;
    return true;
  };
  for (const waiting_run& waiting : heap_) {
    const scan_run& run = *waiting.run;
    if (run.formatted()) lower(run.head());
    for (const scan_entry& e : run) {
      if (lower(e.key)) break;
    }
  }
  return cut;
}

void scan_pending::drop_from(const ulid& cut) {
  bytes_ = 0;
  for (const waiting_run& waiting : std::exchange(heap_, {})) {
    waiting.run->drop_from(cut);
    add(std::move(*waiting.run));
  }
}

std::optional<ulid> scan_pending::drop_highest(std::size_t bytes_kept) {
  if (heap_.empty()) return std::nullopt;
  const std::optional<ulid> cut = find_cut(bytes_kept);
  if (cut) drop_from(*cut);
  return cut;
}

}  // namespace oklog
