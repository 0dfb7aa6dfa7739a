// Handles clients' requests (api/store_api.h, api/records_api.h). Matches come from a match_source,
// so the same code serves a standalone node and a cluster. Loop thread only.
#pragma once

#include "node/query/admission.h"
#include "node/query/answer_writer.h"
#include "node/query/hour_digest_cache.h"
#include "node/query/live_streams.h"
#include "node/query/match_sources.h"
#include "oklog/api/records_api.h"
#include "oklog/api/store_api.h"

namespace oklog::node {

class client_queries final : public api::query_service, public api::records_service {
 public:
  client_queries(env::environment env, local_data& local, const match_sources& matches,
                 live_streams& streams, admission& slots, membership& members);

  const format_set& formats() const override { return local_.formats(); }
  env::awaitable<void> answer_query(query q, api::breadth b, http::responder& out) override;
  result<> check_sorting_support(std::string_view feature) const override;
  env::awaitable<void> answer_sorted(query q, sort_request sorting, http::responder& out) override;
  env::awaitable<void> answer_histogram(query q, api::count_ask how, http::responder& out) override;
  env::awaitable<void> answer_fields(query q, std::uint64_t sample, std::size_t values_max,
                                     http::responder& out) override;
  env::awaitable<void> answer_stream(query q, api::breadth b, http::responder& out) override;
  env::awaitable<void> answer_records(query q, http::responder& out) override;
  env::awaitable<void> follow_records(query q, http::responder& out) override;
  env::awaitable<result<api::hour_digests>> digests_of(std::uint64_t first,
                                                       std::uint64_t last) override;
  env::awaitable<void> answer_labels(query q, std::string name, http::responder& out) override;
  env::awaitable<result<env::zone_ptr>> find_zone(std::string name) override;

 private:
  struct counting;

  env::awaitable<void> answer(const query& q, api::breadth b, answer_writer& to);
  env::awaitable<bool> count(const counting& what, http::responder& out);
  env::awaitable<void> refuse_count(http::responder& out, std::string why);

  env::environment env_;
  local_data& local_;
  const match_sources& matches_;
  live_streams& streams_;
  admission& slots_;
  membership& members_;
  hour_digest_cache hours_;
};

}  // namespace oklog::node
