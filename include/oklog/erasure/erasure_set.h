// All erasures that a node knows. Copies share the erasures, so a change costs one pass over the
// union of the lists, and no more.
#pragma once

#include <map>
#include <vector>

#include "oklog/erasure/erasure.h"
#include "oklog/erasure/erasures_in_force.h"

namespace oklog {

// The erasure::state() of each.
using erasure_index = std::map<ulid, hash128>;

class erasure_set {
 public:
  const std::map<ulid, erasure_ptr>& all() const { return all_; }
  erasure_ptr find(const ulid& id) const;  // null if it is unknown
  // Never null. It stays the same object while nothing changes that stores and queries apply.
  const erasures_ptr& in_force() const { return in_force_; }
  const erasure_index& index() const { return index_; }
  const hash128& digest() const { return digest_; }  // of the index
  // The sum of the sizes of all lists.
  std::size_t records() const;

  // Merges them in (rule E3), and returns the erasures that this has changed.
  std::vector<erasure_ptr> merge(const std::vector<erasure>& more);

  // Whether a new erasure of that many records is within the limits. `oldest`: no store or bucket
  // takes a lower id. Lists that end before it stay in force, but do not count. Error: invalid.
  result<> has_room_for(std::size_t records, const ulid& oldest = ulid_min) const;
  // Whether that one has reached a limit, and takes no more late lines.
  bool is_full(const erasure& e) const;

 private:
  void unite_lists(const std::vector<erasure_ptr>& changed, erasures_in_force& next) const;
  void put_in_force(const std::vector<erasure_ptr>& changed);

  std::map<ulid, erasure_ptr> all_;
  erasures_ptr in_force_ = std::make_shared<erasures_in_force>();
  erasure_index index_;
  hash128 digest_;
  std::size_t growing_records_ = 0;  // on the lists that may still get late lines
};

// Null if it is not there.
const erasure_in_force* find_erasure(const erasures_in_force& all, const ulid& id);

}  // namespace oklog
