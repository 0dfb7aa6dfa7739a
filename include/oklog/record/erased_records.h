// A set of records that must go. Most are listed, each by its id and by the hash of the whole
// record (rule E1); the id says where to look, so that other records need not be hashed. Those that
// are too many for a list are named by closed ranges (rule E18). Immutable: any thread.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/record/record.h"

namespace oklog {

struct record_key {
  ulid id;
  hash128 hash;  // what the record adds to a set_digest
  friend constexpr auto operator<=>(const record_key&, const record_key&) = default;
};
record_key key_of(const record_view& r);

// All records of a topic with ids from `from` to `to`, both included, whenever they arrive.
struct closed_range {
  std::string topic;
  ulid from;
  ulid to;
  bool meets(const ulid& min, const ulid& max) const { return from <= max && min <= to; }
  friend auto operator<=>(const closed_range&, const closed_range&) = default;
};

class erased_records {
 public:
  erased_records();
  // In any order; equal ones count once.
  explicit erased_records(std::vector<record_key> keys, std::vector<closed_range> closed = {});

  bool empty() const { return size() == 0; }
  // Keys and closed ranges together.
  std::size_t size() const { return keys().size() + closed_.size(); }
  // Both ascending.
  std::span<const record_key> keys() const { return list_->keys; }
  const std::vector<closed_range>& closed() const { return closed_; }
  // The lowest and the highest id that it may have. REQUIRES: it is not empty.
  ulid first() const;
  ulid last() const;

  // The keys with ids from `min` to `max`, both included.
  std::span<const record_key> within(const ulid& min, const ulid& max) const;
  // Whether it may have a record with such an id. In these three an empty topic is an unknown one.
  bool meets(const ulid& min, const ulid& max, std::string_view topic = {}) const;
  // The same, by its closed ranges alone.
  bool closes_some(const ulid& min, const ulid& max, std::string_view topic = {}) const;
  // The closed range that has all such records, or null.
  const closed_range* closes_all(const ulid& min, const ulid& max, std::string_view topic) const;

  // Of the keys and the closed ranges that meet these ids (rule K2). Equal digests mean equal sets
  // for that time.
  set_digest digest(const ulid& min = ulid_min, const ulid& max = ulid_max) const;
  set_digest digest_of_keys(const ulid& min, const ulid& max) const;
  set_digest digest_of_closed(const ulid& min = ulid_min, const ulid& max = ulid_max) const;

  bool has(const record_view& r) const;
  // Only the list is asked, since a key has no topic.
  bool has(const record_key& key) const;
  // Whether it has all keys and closed ranges of `other` that meet these ids.
  bool includes(const erased_records& other, const ulid& min = ulid_min,
                const ulid& max = ulid_max) const;

  // Without the closed ranges of other topics. It shares the keys.
  erased_records of_topics(const std::function<bool(std::string_view)>& wanted) const;

 private:
  struct key_list {
    std::vector<record_key> keys;
    std::vector<set_digest> sums;  // of the keys before every sum_step-th one
  };
  set_digest digest_before(std::size_t end) const;

  std::shared_ptr<const key_list> list_;  // never null
  std::vector<closed_range> closed_;
};
using erased_ptr = std::shared_ptr<const erased_records>;

// The union of both (rule E3).
erased_records united(const erased_records& a, const erased_records& b);

// Gathers the part of a set that some records are in. A closed range stands for all of its records,
// so a flood takes no memory.
class erased_part {
 public:
  // `of` outlives it.
  explicit erased_part(const erased_records& of) : of_(of) {}

  // Whether the record is in the set.
  bool add(const record_view& r);
  void add(const closed_range& range);
  erased_records take();

 private:
  const erased_records& of_;
  std::vector<record_key> keys_;
  std::vector<closed_range> closed_;
};

}  // namespace oklog
