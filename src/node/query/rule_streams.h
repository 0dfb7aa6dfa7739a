// Provides live streams for this node's alert rules. They need no connection, and have their own
// concurrency limits instead of using clients' slots. The first rules follow the other ingesters
// individually, so only their matches cross the network. Further rules share one unfiltered stream
// from each ingester and filter it locally. Loop thread only.
#pragma once

#include <memory>

#include "node/memory_limits.h"
#include "node/query/live_stream.h"
#include "node/rule_source.h"

namespace oklog::node {

class rule_streams final : public rule_source {
 public:
  // All arguments must outlive this object.
  rule_streams(env::environment env, const local_data& local, const match_sources& matches,
               live_feed& live, membership& members, const memory_limits& limits);

  env::awaitable<result<>> follow(query q, api::late_request late, const taker& take) override;
  format_set formats() const override { return local_.formats(); }
  turns& turns_for(duration span) override;

 private:
  class relay;

  std::size_t separate_max() const;
  env::awaitable<result<>> follow_separately(const query& q, api::late_request late,
                                             const taker& take, turn& first);
  env::awaitable<result<>> follow_shared(const query& q, api::late_request late, const taker& take,
                                         turn& first);
  env::awaitable<result<>> run(live_stream& stream, turn& first);
  env::awaitable<result<>> catch_up(live_stream& stream);

  env::environment env_;
  const local_data& local_;
  const match_sources& matches_;
  live_feed& live_;
  membership& members_;
  const memory_limits limits_;
  // These are separate so that rules which read days of lines do not delay the others.
  turns short_queries_;
  turns long_queries_;
  std::size_t separate_ = 0;      // The number of rules that follow the ingesters individually.
  std::shared_ptr<relay> relay_;  // This is null while no rule needs it.
};

}  // namespace oklog::node
