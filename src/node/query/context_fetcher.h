// Fetches the lines around a cluster's matches, for some matches at a time (rule K21). Each round
// pins again, so it also finds records that were consumed since the last one. Loop thread only.
#pragma once

#include <set>

#include "node/query/part_round.h"
#include "oklog/store/context.h"
#include "oklog/store/fetched_neighbours.h"

namespace oklog::node {

class context_fetcher {
 public:
  // `first` is the round that found the matches, and `answered` are the members that took part.
  // All outlive it.
  context_fetcher(round_setting in, const query& q, const store_round& first,
                  const std::set<ulid>& answered)
      : in_(std::move(in)), q_(q), first_(first), answered_(answered) {}

  fetched_neighbours& found() { return found_; }
  // Adds what `writer` is waiting for to found().
  env::awaitable<void> fetch(context_writer& writer);

 private:
  class round;
  std::vector<cluster::member> ingesters() const;

  round_setting in_;
  const query& q_;
  const store_round& first_;
  const std::set<ulid>& answered_;
  fetched_neighbours found_;
  std::size_t at_once_ = 0;  // records
};

}  // namespace oklog::node
