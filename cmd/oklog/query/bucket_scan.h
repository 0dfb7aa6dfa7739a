// Searches a bucket's objects within this process. It runs one scan for each time range, and
// fetches the context lines around the matches.
#pragma once

#include <optional>

#include "cmd/oklog/query/archive.h"
#include "features/bucket/search/object_search.h"
#include "oklog/store/context.h"
#include "oklog/store/fetched_neighbours.h"

namespace oklog::cmd {

class bucket_scan {
 public:
  // The parameters are as for archive_source::search(), and they must all outlive this object.
  bucket_scan(env::environment e, bucket::object_search& objects, const query& q,
              const answer_taker& take, time_histogram* counts);

  env::awaitable<archive_answer> run();

 private:
  bool has_enough() const;
  env::awaitable<void> scan_span(bucket::search_range span);
  env::awaitable<bool> send_with_context(scan& from);
  env::awaitable<void> fetch_context();

  env::environment env_;
  bucket::object_search& objects_;
  const query& q_;
  const answer_taker& take_;
  time_histogram total_;          // Used for `count_only` queries.
  time_histogram* const counts_;  // Null if the query returns lines.
  fetched_neighbours near_;
  std::optional<context_writer> around_;
  archive_answer answer_;
  bool wanted_ = true;
  bool context_cut_ = false;
};

}  // namespace oklog::cmd
