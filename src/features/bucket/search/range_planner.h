// Visits a query's objects in order and groups their blocks into time ranges. It reads the filters
// of many weeks and objects concurrently, in batches that start small and grow as memory allows.
// The first lines thus need few requests, and a year of data few round trips. Loop thread only.
#pragma once

#include <deque>
#include <optional>
#include <vector>

#include "features/bucket/search/block_picker.h"

namespace oklog::bucket {

struct planned_range {
  id_range ids;
  std::vector<picked_object> objects;
};

class range_planner {
 public:
  // The arguments must outlive the planner. `objects` must overlap the query and be sorted by name.
  range_planner(object_reader& reader, block_picker& picker, const query& q,
                const std::vector<object_ptr>& objects, std::vector<stored_week> weeks);

  // Returns true if next() can return without sending a request to the bucket.
  bool has_ready() const { return !ready_.empty(); }
  // Returns the range of IDs that next() has not returned yet, or nullopt at the end.
  std::optional<id_range> rest() const {
    return ready_.empty() && waiting_.empty() ? std::nullopt : std::optional(rest_);
  }
  // Returns nullopt at the end.
  env::awaitable<std::optional<planned_range>> next();

 private:
  struct waiting_object {
    object_ptr object;
    std::optional<sieved_object> sieved = {};

    std::uint64_t window() const { return object->name.where.window; }
    bool excluded() const { return sieved && sieved->blocks.empty(); }
  };
  struct ready_object {
    std::uint64_t window = 0;
    picked_object picked = {};
  };

  env::awaitable<void> sieve_more();
  std::vector<stored_week> weeks_of(std::size_t begin, std::size_t end) const;
  env::awaitable<void> sieve(const stored_week& week, std::size_t begin, std::size_t end);
  env::awaitable<void> pick_more();
  env::awaitable<void> pick(const waiting_object& from, picked_object& out);
  planned_range take_span();

  object_reader& reader_;
  block_picker& picker_;
  const query& q_;
  std::vector<stored_week> weeks_;      // Empty if weekly indexes cannot help this query.
  std::deque<waiting_object> waiting_;  // In the query's order.
  std::size_t sieved_ = 0;  // The number of waiting objects already looked up in weekly indexes.
  std::deque<ready_object> ready_;
  id_range rest_;
  std::size_t weeks_at_once_;
  std::size_t objects_at_once_;
};

}  // namespace oklog::bucket
