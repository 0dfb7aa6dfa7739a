// What one query reads of some objects. A thread of the pool never waits for the network: it gets
// bytes that are already here.
//
//   object_search search(env, fetcher, q, objects, weeks);
//   while (auto span = co_await search.next_span()) {
//     scan s(span->q, std::move(span->blocks));    // the caller lowers q.limit by what it has
//     scan_driver driver(loop, s, lane, &search);  // fetches the blocks before they are searched
//     ...
//     co_await driver.finish();
//   }
//   ... search.covered(), search.stats()
//
// What cannot be fetched is left out, and only covered() says so: the scan reports no unread block.
// Nothing runs between calls, so it may be destroyed whenever no call is under way. Loop thread
// only.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "features/bucket/search/fetcher.h"
#include "features/bucket/stored_object.h"
#include "oklog/node/block_supply.h"
#include "oklog/query/line_costs.h"
#include "oklog/query/query.h"
#include "oklog/query/stream_costs.h"
#include "oklog/store/neighbour_finder.h"

namespace oklog::bucket {

inline constexpr std::size_t search_memory_default = std::size_t{32} * 1024 * 1024;

struct search_span {
  query q;                        // narrowed to a time that no other span has
  std::vector<block_ref> blocks;  // may be empty
};

struct found_neighbours {
  std::vector<batch> records;  // as give_neighbours() makes them
  bool cut = false;            // not all of them: they are too large
};

class object_search final : public node::block_supply {
 public:
  // `from` outlives it, and may serve several searches of one query, which then share its limit.
  // Objects of other times and topics cost nothing. `memory`: about how many bytes of the bucket it
  // holds at a time.
  object_search(env::environment env, fetcher& from, query q, std::vector<object_ptr> objects,
                std::vector<stored_week> weeks, std::size_t memory = search_memory_default);
  ~object_search() override;

  // In the query's order. Spans begin small and grow, so that the first lines cost few requests.
  // Nothing at the end, at the limit, when the bucket is away, or when cancelled. REQUIRES: the
  // scan of the span before has finished.
  env::awaitable<std::optional<search_span>> next_span();
  // For blocks of the current span.
  std::uint64_t batch_bytes() const override;
  env::awaitable<void> fetch(std::vector<block_ref*> blocks) override;

  // The lines around matches, in all objects that it was given, whatever the query's time. One
  // call at a time, which may be made while a span is scanned.
  env::awaitable<found_neighbours> find_near(std::vector<neighbour_ask> asks,
                                             std::size_t bytes_max);
  // As cost_finder and stream_finder. They read footers, and blocks only at the ends of the range.
  env::awaitable<line_costs> find_costs(std::string name);
  env::awaitable<stream_costs> find_streams(histogram_axis axis);

  // The objects that were not found. One that is excused, as past its time, is no gap.
  std::vector<object_ptr> gone() const;
  void excuse(const object_ptr& object);
  // In a few sentences: what could not be read, and how far it came if it had to stop.
  coverage covered() const;
  // Of what was left out, as selection::stats, and the requests and bytes of its fetcher since it
  // was made.
  query_stats stats() const;

 private:
  class impl;
  std::unique_ptr<impl> impl_;
};

}  // namespace oklog::bucket
