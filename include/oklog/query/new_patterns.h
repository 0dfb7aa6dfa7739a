// Determines which patterns are new. It requests ever longer periods before the query's range,
// newest first, and the caller supplies the patterns in each period. This class does no I/O.
// While entries of several lines remain, it requests each period a second time, to find out whether
// their lines were stored separately (reading/split_entry.h).
//
//   while (const auto earlier = patterns.next_query()) patterns.learn(shapes_of(*earlier), ...);
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "oklog/query/known_patterns.h"
#include "oklog/query/query.h"
#include "oklog/query/shape_table.h"

namespace oklog {

class new_patterns {
 public:
  // The reason why patterns that are reported as new may in fact have occurred earlier.
  enum class doubt { none, time_limit, partial, too_many_shapes, disks_only };

  // `recent` holds the unmerged patterns of the lines that match `q`.
  new_patterns(query q, shape_table recent);

  // Returns nullopt if no pattern remains to be checked or there is no earlier period.
  std::optional<query> next_query() const;
  // Records the result of next_query(). `lacking` is the reason why it may be incomplete.
  void learn(const shape_table& earlier, doubt lacking);
  // Records that the lines before this ID are in an S3 bucket that was not searched. Call it last.
  void leave_out_bucket(const ulid& on_disks_from);

  // Returns the patterns that have not been found in earlier lines.
  std::vector<pattern_count_row> patterns() const;
  const ulid& since() const { return q_.from; }
  doubt doubted() const { return rows_.empty() ? doubt::none : doubt_; }
  // No matching line between this ID and since() has any of the patterns().
  const ulid& checked_from() const { return checked_from_; }

 private:
  ulid next_from() const;
  void seek_rows();
  bool learn_patterns(const shape_table& earlier);
  void learn_parts(const shape_table& earlier);
  std::vector<std::string> missing_parts(const pattern_count_row& row) const;
  std::vector<std::string> missing_parts() const;

  query q_;
  std::vector<pattern_count_row> rows_;
  known_patterns known_;  // Holds only the patterns that are relevant to `rows_`.
  std::vector<pattern_id> known_ids_;
  std::shared_ptr<const sought_shapes> sought_;
  std::optional<query> split_query_;  // This is set if some row is an entry of several lines.
  std::set<std::string> found_parts_;
  bool asks_parts_ = false;  // If true, the next query is `split_query_`.
  ulid asked_from_;
  ulid checked_from_;
  doubt doubt_ = doubt::none;  // The first reason that was found.
};

}  // namespace oklog
