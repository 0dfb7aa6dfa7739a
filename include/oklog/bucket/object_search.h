// The blocks that one query has to read of some objects, a span of time after the other, and their
// bytes. A thread of the pool never waits for the network: it gets blocks that are already here.
//
//   object_search search(env, fetcher, q, objects, weeks);
//   while (auto span = co_await search.next_span()) {
//     scan s(span->q, std::move(span->blocks));
//     scan_driver driver(loop, s, lane, &search);   // calls fetch() before each piece of work
//     ...
//   }
//
// Loop thread only.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "oklog/bucket/fetcher.h"
#include "oklog/bucket/stored_object.h"
#include "oklog/query/query.h"
#include "oklog/store/compact.h"

namespace oklog::bucket {

struct search_span {
  query q;  // narrowed to whole hours that no other span has
  std::vector<block_ref> blocks;
};

class object_search {
 public:
  // `from` outlives it.
  object_search(env::environment env, fetcher& from, query q, std::vector<object_ptr> objects,
                std::vector<stored_week> weeks);
  ~object_search();

  // In the query's order. Spans begin small and grow, so that the first lines cost few requests.
  // Nothing at the end, at the limit, or when cancelled.
  env::awaitable<std::optional<search_span>> next_span();
  // Makes these blocks readable, for as long as the result lives. A block that cannot be fetched
  // fails when it is read, with the reason.
  env::awaitable<std::shared_ptr<void>> fetch(std::vector<block_ref> blocks);
  // All objects as segments, with their footers and tables of streams, but without any block.
  env::awaitable<std::vector<segment_ptr>> open_all();

  // Objects that could not be read, and what the rest would have cost if the limit stopped it.
  const coverage& covered() const;
  // Of what was left out, as selection::stats, and the requests and bytes of all.
  query_stats stats() const;

 private:
  class impl;
  std::unique_ptr<impl> impl_;
};

}  // namespace oklog::bucket
