// A set of ids, each with its exact millisecond, stored as sorted rows of consecutive ids of one
// stream and millisecond. A row costs 24 bytes. Adding in order takes a few ns, out of order about
// a µs.
#pragma once

#include <cstdint>
#include <vector>

#include "oklog/base/ulid.h"

namespace oklog::standing {

struct id_row {
  ulid first;
  std::uint32_t count = 1;  // > 0; a row never crosses into another stream

  // REQUIRES: not before `first`.
  bool reaches(const ulid& id) const { return id.hi == first.hi && id.lo - first.lo < count; }
  bool ends_before(const ulid& id) const {
    return id.hi == first.hi && id.lo - first.lo == count && id.seq() != 0;
  }
};

class id_rows {
 public:
  // False if it was already there.
  bool add(const ulid& id);
  bool has(const ulid& id) const;
  // Whether any of `count` consecutive ids is in the set.
  bool meets(const ulid& first, std::uint32_t count) const;
  // Adds consecutive ids that directly follow the highest one. False if they do not.
  bool extend(const ulid& first, std::uint32_t count);
  // REQUIRES: sorted by their first id.
  void merge(const std::vector<id_row>& others);
  // REQUIRES: after all others.
  void append(const id_row& next) { rows_.push_back(next); }

  bool empty() const { return rows_.empty() && late_.empty(); }
  std::uint64_t size() const;  // ids
  std::size_t memory() const { return (rows_.capacity() + late_.capacity()) * sizeof(id_row); }
  // In order, and disjoint.
  std::vector<id_row> all() const;

 private:
  std::vector<id_row> rows_;
  std::vector<id_row> late_;  // added out of order; not merged yet
};

}  // namespace oklog::standing
