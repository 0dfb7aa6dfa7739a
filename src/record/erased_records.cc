#include "oklog/record/erased_records.h"

#include <algorithm>
#include <iterator>

namespace oklog {
namespace {

constexpr std::size_t sum_step = 256;

}  // namespace

record_key key_of(const record_view& r) {
  set_digest one;
  one.add(r);
  return {r.id, one.sum};
}

erased_records::erased_records(std::vector<record_key> keys) : keys_(std::move(keys)) {
  if (!std::is_sorted(keys_.begin(), keys_.end())) std::sort(keys_.begin(), keys_.end());
  keys_.erase(std::unique(keys_.begin(), keys_.end()), keys_.end());
  set_digest sum;
  for (std::size_t i = 0; i < keys_.size(); ++i) {
    if (i % sum_step == 0) sums_.push_back(sum);
    sum.add(set_digest{1, keys_[i].hash});
  }
}

std::span<const record_key> erased_records::within(const ulid& min, const ulid& max) const {
  const auto first = std::partition_point(keys_.begin(), keys_.end(),
                                          [&](const record_key& k) { return k.id < min; });
  if (first == keys_.end() || first->id > max) return {};
  const auto end =
      std::partition_point(first, keys_.end(), [&](const record_key& k) { return k.id <= max; });
  return {&*first, static_cast<std::size_t>(end - first)};
}

set_digest erased_records::digest_before(std::size_t end) const {
  const std::size_t step = std::min(end / sum_step, sums_.size() - 1);
  set_digest sum = sums_[step];
  for (std::size_t i = step * sum_step; i < end; ++i) sum.add(set_digest{1, keys_[i].hash});
  return sum;
}

set_digest erased_records::digest(const ulid& min, const ulid& max) const {
  const std::span<const record_key> some = within(min, max);
  if (some.empty()) return {};
  const auto first = static_cast<std::size_t>(some.data() - keys_.data());
  set_digest sum = digest_before(first + some.size());
  sum.subtract(digest_before(first));
  return sum;
}

bool erased_records::has(const record_key& key) const {
  return std::binary_search(keys_.begin(), keys_.end(), key);
}

bool erased_records::has(const record_view& r) const {
  return meets(r.id, r.id) && has(key_of(r));
}

erased_records united(std::span<const record_key> a, std::span<const record_key> b) {
  std::vector<record_key> both;
  both.reserve(a.size() + b.size());
  std::set_union(a.begin(), a.end(), b.begin(), b.end(), std::back_inserter(both));
  return erased_records(std::move(both));
}

}  // namespace oklog
