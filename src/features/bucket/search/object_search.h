// Reads the objects for one query. Data is fetched before it is handed to the thread pool, so pool
// threads never wait for the network.
//
//   object_search search(env, fetcher, q, objects, weeks);
//   while (auto span = co_await search.next_span()) {
//     scan s(span->q, std::move(span->blocks));    // subtract earlier matches from q.limit
//     scan_driver driver(loop, s, lane, &search);  // fetches the blocks before they are searched
//     ...
//     co_await driver.finish();
//   }
//   ... search.covered(), search.stats()
//
// Blocks that cannot be fetched are skipped, and are reported only by covered(), not by the scan.
// No work runs between calls, so the search may be destroyed between any two. Loop thread only.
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

struct search_range {
  query q;                        // Narrowed to a time range that overlaps no other span.
  std::vector<block_ref> blocks;  // May be empty.
};

struct found_neighbours {
  std::vector<batch> records;  // In the format of give_neighbours().
  bool cut = false;            // True if records were omitted because they were too large.
  std::vector<neighbour_stop> stops;
};

class object_search final : public node::block_supply {
 public:
  // `from` must outlive the search. Searches that share a fetcher also share its read limit.
  // Objects outside the query's time range or topics cost nothing. `memory` is the approximate
  // number of fetched bytes that the search holds at once.
  object_search(env::environment env, fetcher& from, query q, std::vector<object_ptr> objects,
                std::vector<stored_week> weeks, std::size_t memory = search_memory_default);
  ~object_search() override;

  // Returns the next time range in the query's order. Ranges start small, so that the first lines
  // need few requests. Returns nullopt at the end, at the read limit, if the bucket is down, or on
  // cancellation. REQUIRES: the scan of the previous range has finished.
  env::awaitable<std::optional<search_range>> next_span();
  // These functions supply the blocks of the current time range.
  std::uint64_t batch_bytes() const override;
  env::awaitable<void> fetch(std::vector<block_ref*> blocks) override;

  // Finds the context lines around matches in all of the objects, even outside the query's time
  // range. Calls must not overlap each other, but may run during a scan.
  env::awaitable<found_neighbours> find_near(std::vector<neighbour_ask> asks,
                                             std::size_t bytes_max);
  // Like `cost_finder` and `stream_finder`, but read blocks only at the ends of the time range.
  env::awaitable<line_costs> find_costs(std::string name);
  env::awaitable<stream_costs> find_streams(histogram_axis axis);

  // Returns the missing objects. Pass expired ones to excuse(), so they are not reported as lost.
  std::vector<object_ptr> gone() const;
  void excuse(const object_ptr& object);
  // Describes which data could not be read, and how far the search got if it stopped early.
  coverage covered() const;
  // Returns statistics for the skipped blocks (as in `selection::stats`), and the requests and
  // bytes that the fetcher has used since this search was created.
  query_stats stats() const;

 private:
  class impl;
  std::unique_ptr<impl> impl_;
};

}  // namespace oklog::bucket
