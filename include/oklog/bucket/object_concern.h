// What the erasures in force ask of an object (rules E2, E15). Pure.
#pragma once

#include <vector>

#include "oklog/bucket/options.h"
#include "oklog/bucket/stored_day.h"
#include "oklog/erasure/erasures_in_force.h"

namespace oklog::bucket {

struct object_concern {
  set_digest listed;            // the listed records of its hour
  std::vector<ulid> questions;  // the erasures whose search may have missed it, ascending

  bool any() const { return listed.count > 0 || !questions.empty(); }
  // Stands for both. A day list remembers it of an object from which they take nothing.
  ulid mark() const;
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
