// Answers the routes of retention by topic, and checks each change of a rule, by whichever route it
// comes. Every node can do that, since it asks the stores. Loop thread only.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "features/bucket/node/bucket_feature.h"
#include "features/keep/node/cluster_keeping.h"
#include "features/keep/node/rule_keeper.h"
#include "features/standing/standing_api.h"
#include "node/cluster/ask_members.h"
#include "oklog/query/source_coverage.h"

namespace oklog::node {

class keep_answers final : public api::keep_service {
 public:
  // All outlive it.
  struct parts {
    const membership& members;
    document_keeper& documents;
    api::standing_service& standing;
    const bucket_feature& bucket;
    // The hosts whose agents send that topic.
    std::function<env::awaitable<std::vector<source_coverage::holder>>(std::string)> hosts_with;
    rule_keeper* rules = nullptr;  // null without a store, like the next two
    storer* store = nullptr;
    const disk_watch* disk = nullptr;
  };
  // Registers the kind of documents.
  keep_answers(env::environment env, parts of);

  ulid node() const override { return of_.members.self().id; }
  env::awaitable<result<api::keep_list>> list() override;
  env::awaitable<result<api::keep_plan>> plan(api::keep_change change) override;
  env::awaitable<result<api::keep_plan>> save(const http::request& by,
                                              api::keep_change change) override;
  env::awaitable<result<api::store_keeping>> own(api::keeping_question what) override;

 private:
  env::awaitable<result<cluster_keeping>> ask_stores(api::keeping_question what);
  env::awaitable<void> ask_stores_for_list();
  env::awaitable<std::vector<api::notice>> objections_to(std::string topic, duration kept);
  env::awaitable<result<>> review(const http::request& by, const document::title& of,
                                  const document::edition& next);
  void add_room(api::store_keeping& s) const;

  env::environment env_;
  parts of_;
  result<cluster_keeping> listed_;
  shared_round list_round_;
  std::uint64_t listed_version_ = 0;  // of the documents
};

}  // namespace oklog::node
