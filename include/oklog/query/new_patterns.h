// Finds out which patterns are new. It names ever longer periods before their first line, the
// newest first, and is told which shapes each one has. Pure.
//
//   while (const auto earlier = patterns.next_query()) patterns.learn(shapes_of(*earlier), ...);
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "oklog/query/known_shapes.h"
#include "oklog/query/query.h"
#include "oklog/query/shape_table.h"

namespace oklog {

class new_patterns {
 public:
  // Why it is not certain that the remaining patterns are new.
  enum class doubt { none, time_limit, partial, too_many_shapes, disks_only };

  // `recent` has the shapes of the matches of `q`.
  new_patterns(query q, shape_table recent);

  // Nothing if no pattern is left, or no earlier time.
  std::optional<query> next_query() const;
  // The answer to that query. `lacking`: why it may lack shapes.
  void learn(const shape_table& earlier, doubt lacking);
  // After the last answer: the lines before that id are in a bucket, which was not searched.
  void leave_out_bucket(const ulid& on_disks_from);

  // Those that have not been found in earlier lines.
  std::vector<shape_row> patterns() const;
  const ulid& since() const { return q_.from; }
  doubt doubted() const { return rows_.empty() ? doubt::none : doubt_; }
  // No match from here up to since() has any of patterns().
  const ulid& checked_from() const { return checked_from_; }

 private:
  ulid next_from() const;
  void seek_rows();

  query q_;
  std::vector<shape_row> rows_;
  known_shapes known_;  // only those that concern rows_
  std::vector<pattern_id> known_ids_;
  std::shared_ptr<const sought_shapes> sought_;
  ulid asked_from_;
  ulid checked_from_;
  doubt doubt_ = doubt::none;  // the first one
};

}  // namespace oklog
