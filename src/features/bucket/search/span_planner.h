// Walks through a query's objects in its order, and cuts their blocks into spans of time. It works
// ahead in rounds, many weeks and objects at once. Rounds begin small and grow as far as the memory
// allows, so the first lines cost few requests, and a year takes few round trips. Loop thread only.
#pragma once

#include <deque>
#include <optional>
#include <vector>

#include "features/bucket/search/block_picker.h"

namespace oklog::bucket {

struct planned_span {
  id_range ids;
  std::vector<picked_object> objects;
};

class span_planner {
 public:
  // All references outlive it. `objects` meet the query, and ascend by name.
  span_planner(object_reader& reader, block_picker& picker, const query& q,
               const std::vector<object_ptr>& objects, std::vector<stored_week> weeks);

  // Whether next() can go on without asking the bucket.
  bool has_ready() const { return !ready_.empty(); }
  // The ids that no span has had; nothing at the end.
  std::optional<id_range> rest() const {
    return ready_.empty() && waiting_.empty() ? std::nullopt : std::optional(rest_);
  }
  // Nothing at the end.
  env::awaitable<std::optional<planned_span>> next();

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
  planned_span take_span();

  object_reader& reader_;
  block_picker& picker_;
  const query& q_;
  std::vector<stored_week> weeks_;      // none if they cannot help
  std::deque<waiting_object> waiting_;  // in the query's order
  std::size_t sieved_ = 0;              // so many of the first ones have been looked up in weeks
  std::deque<ready_object> ready_;
  id_range rest_;
  std::size_t weeks_at_once_;
  std::size_t objects_at_once_;
};

}  // namespace oklog::bucket
