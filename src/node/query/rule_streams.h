// The live streams of the alert rules that run on this node. They need no connection to it, and
// none of the streams or queries that clients may have: their own queries take turns.
//
// The first rules follow the other ingesters by themselves, so that only their matches cross the
// network. All further ones share one stream of all lines from each ingester, and match them here.
// Loop thread only.
#pragma once

#include <memory>

#include "node/memory_limits.h"
#include "node/query/live_stream.h"
#include "node/rule_source.h"

namespace oklog::node {

class rule_streams final : public rule_source {
 public:
  // All outlive it.
  rule_streams(env::environment env, const local_data& local, const match_sources& matches,
               live_feed& live, membership& members, const memory_limits& limits);

  env::awaitable<result<>> follow(query q, const taker& take) override;
  turns& turns_for(duration span) override;

 private:
  class relay;

  std::size_t separate_max() const;
  env::awaitable<result<>> follow_separately(const query& q, const taker& take, turn& first);
  env::awaitable<result<>> follow_shared(const query& q, const taker& take, turn& first);
  env::awaitable<result<>> run(live_stream& stream, turn& first);
  env::awaitable<result<>> catch_up(live_stream& stream);

  env::environment env_;
  const local_data& local_;
  const match_sources& matches_;
  live_feed& live_;
  membership& members_;
  const memory_limits limits_;
  // Rules that read days of lines must not hold up the others.
  turns short_queries_;
  turns long_queries_;
  std::size_t separate_ = 0;      // rules that follow the other ingesters by themselves
  std::shared_ptr<relay> relay_;  // null while no rule needs it
};

}  // namespace oklog::node
