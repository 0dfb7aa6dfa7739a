// Sends the matches of an ingester, store or bucket to a local or remote merge. Loop thread only.
#pragma once

#include <optional>

#include "node/query/own_part.h"
#include "node/query/range_search.h"
#include "oklog/store/store_log.h"

namespace oklog::node {

class match_sender {
 public:
  // `what`, `stored` and `to` must outlive this object. `stored` is null except for a store, whose
  // unreadable blocks can be read from other replicas.
  match_sender(env::environment env, const api::part_ask& what, supply_maker supply,
               scan_options options, const store_snapshot* stored, batch_sink& to);

  // Sends matches, hashes or totals (part_ask::sums). Fails with the sink's error or `cancelled`.
  env::awaitable<result<answer_summary>> send();

 private:
  env::awaitable<result<std::optional<answer_summary>>> send_sums();
  env::awaitable<result<>> count_span(range_search& search, const std::function<bool()>& has_room);
  env::awaitable<result<>> send_span(range_search& search);

  env::environment env_;
  const api::part_ask& what_;
  const supply_maker supply_;
  const scan_options options_;
  const store_snapshot* const stored_;
  batch_sink& to_;
};

}  // namespace oklog::node
