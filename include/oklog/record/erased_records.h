// A set of records that must go, each named by its id and by the hash of the whole record (rule
// E1). The id says where to look, so that other records need not be hashed. Immutable: any thread.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "oklog/record/record.h"

namespace oklog {

struct record_key {
  ulid id;
  hash128 hash;  // what the record adds to a set_digest
  friend constexpr auto operator<=>(const record_key&, const record_key&) = default;
};
record_key key_of(const record_view& r);

class erased_records {
 public:
  erased_records() = default;
  // In any order; equal ones count once.
  explicit erased_records(std::vector<record_key> keys);

  bool empty() const { return keys_.empty(); }
  std::size_t size() const { return keys_.size(); }
  // Ascending.
  std::span<const record_key> keys() const { return keys_; }
  // Those with ids from `min` to `max`, both included.
  std::span<const record_key> within(const ulid& min, const ulid& max) const;
  bool meets(const ulid& min, const ulid& max) const { return !within(min, max).empty(); }
  // Of the same (rule K2). Equal digests mean equal lists for that time.
  set_digest digest(const ulid& min = ulid_min, const ulid& max = ulid_max) const;

  bool has(const record_key& key) const;
  bool has(const record_view& r) const;

 private:
  set_digest digest_before(std::size_t end) const;

  std::vector<record_key> keys_;
  std::vector<set_digest> sums_;  // of the keys before every sum_step-th one
};
using erased_ptr = std::shared_ptr<const erased_records>;

// The union of both (rule E3).
erased_records united(std::span<const record_key> a, std::span<const record_key> b);

}  // namespace oklog
