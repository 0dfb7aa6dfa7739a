// Remembers the records that a stream has sent, so that a record that arrives again, from an
// ingester or from a store, is shown only once (rule K46). Only one thread may use it at a time.
//
// Each record takes about 10 bytes, because only a hash of its ID and text is kept. Ranges of
// sequence numbers would not be enough: a search matches scattered lines, pushed lines have hashed
// sequence numbers, and two records may share an ID (rule K1).
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "oklog/base/hash.h"
#include "oklog/base/ulid.h"

namespace oklog::node {

class given_records {
 public:
  // Nothing is forgotten until more than `records_max` records have been added.
  explicit given_records(std::size_t records_max)
      : group_size_(std::max<std::size_t>(1, (records_max + groups_max - 1) / groups_max)) {}

  // Returns false if the record is already known.
  bool add(const ulid& id, std::string_view text) {
    const std::uint64_t hash = hash_record(id, text);
    const auto has_record = [&](const group& g) {
      return g.min <= id && id <= g.max && std::ranges::binary_search(g.hashes, hash);
    };
    if (std::ranges::any_of(groups_, has_record) || !newest_.insert(hash).second) return false;
    newest_min_ = std::min(newest_min_, id);
    newest_max_ = std::max(newest_max_, id);
    if (newest_.size() == group_size_) close_group();
    return true;
  }

  // Returns the highest ID that has been forgotten, if any. add() is exact for all later IDs.
  const std::optional<ulid>& forgotten_to() const { return forgotten_to_; }
  bool may_have_forgotten(const ulid& id) const { return forgotten_to_ && id <= *forgotten_to_; }

 private:
  static constexpr std::size_t groups_max = 32;

  // Holds records that were added one after another, and that are forgotten together.
  struct group {
    ulid min;
    ulid max;
    std::vector<std::uint64_t> hashes;  // These are sorted.
  };

  // The ID must not be the seed. XXH3 combines a short text with its seed by little more than an
  // XOR, so lines such as "100" and "101" with consecutive IDs would often have the same hash.
  static std::uint64_t hash_record(const ulid& id, std::string_view text) {
    const std::array<std::uint64_t, 3> parts{id.hi, id.lo, xxh3_64(text)};
    return xxh3_64({reinterpret_cast<const char*>(parts.data()), sizeof parts});
  }

  void close_group() {
    std::vector<std::uint64_t> hashes(newest_.begin(), newest_.end());
    std::ranges::sort(hashes);
    newest_.clear();
    groups_.push_back({std::exchange(newest_min_, ulid_max), std::exchange(newest_max_, ulid_min),
                       std::move(hashes)});
    if (groups_.size() <= groups_max) return;
    const auto oldest = std::ranges::min_element(groups_, {}, &group::max);
    forgotten_to_ = std::max(forgotten_to_.value_or(ulid_min), oldest->max);
    groups_.erase(oldest);
  }

  std::size_t group_size_;
  std::vector<group> groups_;
  std::unordered_set<std::uint64_t> newest_;  // These records are not in a group yet.
  ulid newest_min_ = ulid_max;
  ulid newest_max_ = ulid_min;
  std::optional<ulid> forgotten_to_;
};

}  // namespace oklog::node
