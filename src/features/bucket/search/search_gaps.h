// What one search could not read, in a few sentences however many objects it concerns (rule B8).
// They name no topic and no label, since guests see them. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "features/bucket/id_range.h"
#include "features/bucket/s3/client.h"
#include "oklog/query/query.h"

namespace oklog::bucket {

class search_gaps {
 public:
  // `q` outlives it.
  explicit search_gaps(const query& q) : q_(q) {}

  // Some or all of that object cannot be read.
  void add_unreadable(const object_ptr& object, const error& why);
  // These ids were not read because the fetcher has ended, and nothing after them will be.
  void add_stop(const id_range& unread, const error& why);
  bool stopped() const { return stop_.has_value(); }

  std::vector<object_ptr> gone() const;
  void excuse(const object_ptr& object);
  std::uint64_t errors() const { return unreadable_.size() + (stopped() ? 1 : 0); }

  // `objects`: all that the search was to read. `used`: by the search so far.
  coverage covered(const std::vector<object_ptr>& objects, const traffic& used,
                   std::uint64_t bytes_max) const;

 private:
  struct unreadable {
    object_ptr object;
    error why;
  };
  struct stop {
    std::uint64_t ms;  // everything before it, in the query's order, was read
    error why;
  };
  bool descending() const { return q_.order == output_order::descending; }
  void add_unreadable_to(coverage& covered) const;
  std::string stop_sentence(std::uint64_t bytes_max) const;
  std::string cost_of_rest(const std::vector<object_ptr>& objects, const traffic& used) const;

  const query& q_;
  std::map<std::pair<object_name, ulid>, unreadable> unreadable_;  // by name and cluster
  std::optional<stop> stop_;
};

}  // namespace oklog::bucket
