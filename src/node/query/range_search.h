// Runs one search, with a separate scan for each time range from a block_supplier. Until done(),
// call begin_span(), then advance() until the current() scan is done, and then end_span(). Always
// call stop_span() before end_span() or before abandoning the scan. Loop thread only.
#pragma once

#include <memory>
#include <optional>

#include "node/query/block_supplier.h"
#include "node/query/own_part.h"

namespace oklog::node {

class range_search {
 public:
  // `q` must outlive this object. `counts` is null unless the matches are only counted. `sink` is
  // notified of progress, and may be null.
  range_search(env::environment env, const query& q, std::unique_ptr<block_supplier> supply,
               scan_options options, const time_histogram* counts, batch_sink* sink);

  bool done() const { return !scan_ && (at_limit_ || supply_->done()); }
  // These return null between two spans.
  scan* current() { return scan_ ? &*scan_ : nullptr; }
  const scan* current() const { return scan_ ? &*scan_ : nullptr; }

  env::awaitable<result<>> begin_span();  // Fails with `cancelled`.
  env::awaitable<void> advance() { return driver_->advance(); }
  // Stops the scan unless it is done, and waits until none of its work is running.
  env::awaitable<void> stop_span();
  void end_span();
  void hide(erased_ptr list);  // Like scan::hide(), but also applies to later spans.

  answer_summary summary() const;  // This includes the current span's progress so far.

 private:
  env::environment env_;
  const query& q_;
  erased_ptr erased_;
  const std::unique_ptr<block_supplier> supply_;
  scan_options options_;
  const time_histogram* const counts_;
  batch_sink* const sink_;
  std::optional<ulid> reached_;  // The end of the last span, in the query's order.
  bool at_limit_ = false;
  std::optional<scan> scan_;
  std::unique_ptr<scan_driver> driver_;
  coverage covered_;
  query_stats stats_;
};

}  // namespace oklog::node
