// What the erasures in force ask of an object (rules E2, E15). Pure.
#pragma once

#include <vector>

#include "features/bucket/manifests/stored_day.h"
#include "oklog/erasure/erasures_in_force.h"
#include "oklog/store/bucket_options.h"

namespace oklog::bucket {

// Hashes by which a manifest remembers what an object was checked against. Zero: nothing.
struct erasure_marks {
  ulid free_of;  // of the listed records of its hour
  ulid asked;    // of the ids of erasures

  // Whether an object that has passed this check needs no check against `wanted`.
  bool covers(const erasure_marks& wanted) const;
  friend bool operator==(const erasure_marks&, const erasure_marks&) = default;
};
erasure_marks marks_of(const manifest_entry& entry);
// The `free_of` for these records in that hour.
ulid mark_of_hour(const erased_records& listed, std::uint64_t window);

// Whether it is known to have none of these records. `listed` may be null.
bool is_free_of(const stored_object& object, const erased_ptr& listed);

struct object_concern {
  std::vector<ulid> questions;  // the erasures whose search may have missed it, ascending
  erasure_marks marks;

  bool any() const { return marks != erasure_marks(); }
};

// Whether a record of these hours, both included, is listed.
bool meets_hours(const erased_records& listed, std::uint64_t first, std::uint64_t last);

// For the objects of one day.
class day_concerns {
 public:
  // `erasures` outlives it. `adopted`: since when searches read the day's cluster; zero if it is
  // the node's own.
  day_concerns(const erasures_in_force& erasures, const stored_day& day, wall_time adopted,
               const timing& times);

  object_concern of(const seen_object& object) const;

 private:
  bool may_have_missed(const erasure_in_force& e, wall_time uploaded) const;

  const erasures_in_force& erasures_;
  const wall_time adopted_;
  const duration margin_;
  std::vector<const erasure_in_force*> open_;  // that may have missed some object of the day
};

}  // namespace oklog::bucket
