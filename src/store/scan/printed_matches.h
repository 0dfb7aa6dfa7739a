// Remembers the matches that were printed early, as part of the context of another match, until the
// search returns them too. A match may be skipped only if it is remembered here (rule K44).
#pragma once

#include <algorithm>
#include <functional>
#include <queue>
#include <utility>
#include <vector>

#include "oklog/base/hash.h"
#include "oklog/record/record.h"

namespace oklog {

class printed_matches {
 public:
  void add(const record_view& match) { ahead_.emplace(match.id, hash_of(match)); }

  // Returns true if this very record was added. Records with the same ID can differ (rule K1).
  // Calls must be in ascending order of ID, because all records with lower IDs are forgotten.
  bool contains(const record_view& match) {
    if (std::exchange(current_id_, match.id) != match.id) current_hashes_.clear();
    for (; !ahead_.empty() && ahead_.top().first <= match.id; ahead_.pop()) {
      if (ahead_.top().first == match.id) current_hashes_.push_back(ahead_.top().second);
    }
    return !current_hashes_.empty() && std::ranges::count(current_hashes_, hash_of(match)) > 0;
  }

  std::size_t size() const { return ahead_.size(); }

 private:
  using entry = std::pair<ulid, std::uint64_t>;
  static std::uint64_t hash_of(const record_view& r) { return xxh3_64(r.text, xxh3_64(r.topic)); }

  std::priority_queue<entry, std::vector<entry>, std::greater<>> ahead_;
  ulid current_id_;
  std::vector<std::uint64_t> current_hashes_;
};

}  // namespace oklog
