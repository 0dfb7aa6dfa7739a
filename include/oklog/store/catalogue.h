// What a store says that it holds, for other stores to compare with what they hold (rules K2, K11,
// K20): a value, made on the loop from the table of live segments, whose footers have all been read
// before the store answers anything. Pure.
//
// A partition's digest is the sum of its segments': copies that are not merged yet can make equal
// sets look different, never different sets equal. `settled` says that there are no such copies.
// Beside it stands the digest of labels: copies that differ in these alone are not equal.
//
// Digests and counts leave out the records that an erasure lists, whether or not they are still on
// disk (rule E7). Equal digests always mean equal copies, but different ones mean something only if
// both stores have counted the same lists.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "oklog/base/topic_floors.h"
#include "oklog/segment/store_segment.h"

namespace oklog {

struct catalogue_segment {
  std::string name;
  hash128 hash;  // of the piece (store_footer::piece_hash)
  std::uint64_t records = 0;
  std::uint64_t bytes = 0;  // of its file
  ulid min = ulid_max;
  ulid max = ulid_min;
  bool damaged = false;        // some of it cannot be read there
  std::uint64_t labelled = 0;  // records whose stream's labels are known (stream_index::labels)
};

struct catalogue_partition {
  partition where;
  set_digest digest;
  // Of what is known of its streams' labels (rule K28). Nothing: an older store did not say.
  std::optional<set_digest> labels;
  std::uint64_t bytes = 0;
  bool settled = false;    // compaction has nothing more to merge
  bool damaged = false;    // some of it cannot be read there: it is no copy to count on
  bool releasing = false;  // nor this: it is about to go (rule K13). Still listed and read
  std::vector<catalogue_segment> segments;  // without those that hold only listed records
  topic_set topics = {};
  bool awaits_bucket = false;  // it belongs in that store's bucket, which lacks it (rule B4)
  set_digest erased = {};      // of all listed records of its hour, held there or not (rule E7)
  bool unchecked = false;      // some file was not compared with that list: it may count too many

  // Whether a difference between the two means that one of them lacks something (rule E7).
  bool comparable_with(const catalogue_partition& other) const;
  // Whether both hold the same records and know the same labels of them, as far as both say.
  bool same_as(const catalogue_partition& other) const;
  // Whether it is a copy that others may count on.
  bool counts() const { return !damaged && !releasing; }
  // What follows from `segments`: false where it says something else. Bytes from the wire.
  bool sound() const;
  // Whether any of its segments may hold records from `min` to `max`, and how many at most.
  bool meets(const ulid& min, const ulid& max) const { return records_within(min, max) > 0; }
  std::uint64_t records_within(const ulid& min, const ulid& max) const;
  // Likewise those whose labels are known.
  std::uint64_t labelled_within(const ulid& min, const ulid& max) const;
};

struct store_catalogue {
  std::string store_id;
  std::uint64_t floor = 0;  // the oldest window that it keeps of any topic (K12)
  std::vector<catalogue_partition> partitions;  // ascending
  std::optional<topic_floors> by_topic = {};    // if topics have floors of their own
  // By hour: catalogue_partition::erased, for hours from the floor on in which it has no partition.
  std::map<std::uint64_t, set_digest> erased_elsewhere = {};
  // Of all closed ranges (rule E18). It is a part of every hour's digest of erased records, since a
  // range may have too many hours to name them.
  set_digest closed = {};

  // The digest of the listed records of that hour, as this store knows them.
  set_digest erased_in(std::uint64_t window) const;
  // Whether another store's copy can be compared with this one's, or with its absence (rule E7).
  bool comparable_with(const catalogue_partition& theirs) const;
  topic_floors floors() const { return by_topic.value_or(topic_floors(floor)); }
  // Whether that window is below the floor of each of these topics.
  bool passed(std::uint64_t window, const topic_set& topics) const {
    return by_topic ? by_topic->passed(window, topics) : window < floor;
  }
  std::size_t segments() const;
  // nullptr where there is none.
  const catalogue_partition* find(const partition& where) const;
  // Of all that it says of the windows up to `to`, included: equal ones say the same.
  hash128 fingerprint(std::uint64_t to = ~0ULL) const;
  // That part of it.
  store_catalogue up_to(std::uint64_t to) const;
};

}  // namespace oklog
