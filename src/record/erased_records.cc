#include "oklog/record/erased_records.h"

#include <algorithm>
#include <iterator>

#include "oklog/base/bytes.h"

namespace oklog {
namespace {

constexpr std::size_t sum_step = 256;

template <class T>
void sort_as_set(std::vector<T>& all) {
  if (!std::is_sorted(all.begin(), all.end())) std::sort(all.begin(), all.end());
  all.erase(std::unique(all.begin(), all.end()), all.end());
}

hash128 hash_of_range(const closed_range& range) {
  std::string bytes = range.topic;
  for (const std::uint64_t half : {range.from.hi, range.from.lo, range.to.hi, range.to.lo}) {
    put_int(bytes, half);
  }
  return xxh3_128(bytes);
}

}  // namespace

record_key key_of(const record_view& r) {
  set_digest one;
  one.add(r);
  return {r.id, one.sum};
}

erased_records::erased_records() : list_(std::make_shared<key_list>()) {}

erased_records::erased_records(std::vector<record_key> keys, std::vector<closed_range> closed)
    : closed_(std::move(closed)) {
  sort_as_set(keys);
  sort_as_set(closed_);
  auto list = std::make_shared<key_list>();
  set_digest sum;
  for (std::size_t i = 0; i < keys.size(); ++i) {
    if (i % sum_step == 0) list->sums.push_back(sum);
    sum.add(set_digest{1, keys[i].hash});
  }
  list->keys = std::move(keys);
  list_ = std::move(list);
}

ulid erased_records::first() const {
  ulid id = keys().empty() ? ulid_max : keys().front().id;
  for (const closed_range& range : closed_) id = std::min(id, range.from);
  return id;
}

ulid erased_records::last() const {
  ulid id = keys().empty() ? ulid_min : keys().back().id;
  for (const closed_range& range : closed_) id = std::max(id, range.to);
  return id;
}

std::span<const record_key> erased_records::within(const ulid& min, const ulid& max) const {
  const std::vector<record_key>& all = list_->keys;
  const auto begin =
      std::partition_point(all.begin(), all.end(), [&](const record_key& k) { return k.id < min; });
  if (begin == all.end() || begin->id > max) return {};
  const auto end =
      std::partition_point(begin, all.end(), [&](const record_key& k) { return k.id <= max; });
  return {&*begin, static_cast<std::size_t>(end - begin)};
}

bool erased_records::meets(const ulid& min, const ulid& max, std::string_view topic) const {
  return !within(min, max).empty() || closes_some(min, max, topic);
}

bool erased_records::closes_some(const ulid& min, const ulid& max, std::string_view topic) const {
  return std::ranges::any_of(closed_, [&](const closed_range& range) {
    return range.meets(min, max) && (topic.empty() || range.topic == topic);
  });
}

const closed_range* erased_records::closes_all(const ulid& min, const ulid& max,
                                               std::string_view topic) const {
  for (const closed_range& range : closed_) {
    if (max <= range.to && range.from <= min && range.topic == topic) return &range;
  }
  return nullptr;
}

set_digest erased_records::digest_before(std::size_t end) const {
  const std::size_t step = std::min(end / sum_step, list_->sums.size() - 1);
  set_digest sum = list_->sums[step];
  for (std::size_t i = step * sum_step; i < end; ++i) sum.add(set_digest{1, list_->keys[i].hash});
  return sum;
}

set_digest erased_records::digest_of_keys(const ulid& min, const ulid& max) const {
  const std::span<const record_key> some = within(min, max);
  if (some.empty()) return {};
  const auto begin = static_cast<std::size_t>(some.data() - list_->keys.data());
  set_digest sum = digest_before(begin + some.size());
  sum.subtract(digest_before(begin));
  return sum;
}

set_digest erased_records::digest_of_closed(const ulid& min, const ulid& max) const {
  set_digest sum;
  for (const closed_range& range : closed_) {
    if (range.meets(min, max)) sum.add(set_digest{1, hash_of_range(range)});
  }
  return sum;
}

set_digest erased_records::digest(const ulid& min, const ulid& max) const {
  set_digest sum = digest_of_keys(min, max);
  sum.add(digest_of_closed(min, max));
  return sum;
}

bool erased_records::has(const record_key& key) const {
  return std::binary_search(list_->keys.begin(), list_->keys.end(), key);
}

bool erased_records::has(const record_view& r) const {
  if (closes_all(r.id, r.id, r.topic) != nullptr) return true;
  return !within(r.id, r.id).empty() && has(key_of(r));
}

bool erased_records::includes(const erased_records& other, const ulid& min, const ulid& max) const {
  const auto has_key = [this](const record_key& key) { return has(key); };
  const auto has_range = [&](const closed_range& range) {
    return !range.meets(min, max) || std::binary_search(closed_.begin(), closed_.end(), range);
  };
  return std::ranges::all_of(other.within(min, max), has_key) &&
         std::ranges::all_of(other.closed_, has_range);
}

erased_records erased_records::of_topics(
    const std::function<bool(std::string_view)>& wanted) const {
  erased_records some = *this;
  std::erase_if(some.closed_, [&](const closed_range& range) { return !wanted(range.topic); });
  return some;
}

erased_records united(const erased_records& a, const erased_records& b) {
  std::vector<record_key> keys;
  keys.reserve(a.keys().size() + b.keys().size());
  std::set_union(a.keys().begin(), a.keys().end(), b.keys().begin(), b.keys().end(),
                 std::back_inserter(keys));
  std::vector<closed_range> closed = a.closed();
  closed.insert(closed.end(), b.closed().begin(), b.closed().end());
  return erased_records(std::move(keys), std::move(closed));
}

bool erased_part::add(const record_view& r) {
  if (const closed_range* range = of_.closes_all(r.id, r.id, r.topic)) {
    add(*range);
    return true;
  }
  if (!of_.has(r)) return false;
  keys_.push_back(key_of(r));
  return true;
}

void erased_part::add(const closed_range& range) {
  if (std::ranges::find(closed_, range) == closed_.end()) closed_.push_back(range);
}

erased_records erased_part::take() {
  return erased_records(std::move(keys_), std::move(closed_));
}

}  // namespace oklog
