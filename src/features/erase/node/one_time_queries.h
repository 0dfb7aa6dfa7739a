// Provides the queries of erasures that have -once or were stopped. They do not apply to late
// lines, but must still run on files that searches never read (rules E10, E13). Loop thread only.
#pragma once

#include <map>
#include <memory>

#include "node/erasures/erasure_keeper.h"

namespace oklog::node {

class one_time_queries {
 public:
  // `keeper` must outlive this object.
  explicit one_time_queries(const erasure_keeper& keeper) : keeper_(keeper) {}

  // Returns the erasures in effect with these queries added. Each change yields a new pointer.
  erasures_ptr added_to_those_in_force();

 private:
  using questions = std::map<ulid, std::shared_ptr<const query>>;
  questions read(const erasure_set& all) const;

  const erasure_keeper& keeper_;
  hash128 read_at_;      // The digest of the erasures when they were last read.
  questions questions_;  // The query is null if it has a negation.
  erasures_ptr in_force_;
  erasures_ptr together_;
};

}  // namespace oklog::node
