// One search of a bucket's objects in this process: a scan for each span of time, and the lines
// around the matches.
#pragma once

#include <optional>

#include "cmd/oklog/query/archive.h"
#include "features/bucket/search/object_search.h"
#include "oklog/store/context.h"
#include "oklog/store/fetched_neighbours.h"

namespace oklog::cmd {

class bucket_scan {
 public:
  // As archive_source::search(). All outlive it.
  bucket_scan(env::environment e, bucket::object_search& objects, const query& q,
              const answer_taker& take, time_histogram* counts);

  env::awaitable<archive_answer> run();

 private:
  bool has_enough() const;
  env::awaitable<void> scan_span(bucket::search_span span);
  env::awaitable<bool> send_with_context(scan& from);
  env::awaitable<void> fetch_context();

  env::environment env_;
  bucket::object_search& objects_;
  const query& q_;
  const answer_taker& take_;
  time_histogram total_;          // for count_only
  time_histogram* const counts_;  // null: lines are wanted
  fetched_neighbours near_;
  std::optional<context_writer> around_;
  archive_answer answer_;
  bool wanted_ = true;
  bool context_cut_ = false;
};

}  // namespace oklog::cmd
