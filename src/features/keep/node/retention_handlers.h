// Implements the /-/keep routes, and validates every change to a retention rule, whichever route it
// arrives on. Any node can do this, because it queries the stores. Use only on the event loop.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "features/bucket/node/bucket_feature.h"
#include "features/keep/node/cluster_keeping.h"
#include "features/keep/node/retention_rule_manager.h"
#include "features/standing/standing_api.h"
#include "node/cluster/ask_members.h"
#include "oklog/query/source_coverage.h"

namespace oklog::node {

class retention_handlers final : public api::keep_service {
 public:
  // All referenced objects must outlive the `retention_handlers` object.
  struct parts {
    const membership& members;
    document_keeper& documents;
    api::standing_service& standing;
    const bucket_feature& bucket;
    // Returns the hosts whose agents send the given topic.
    std::function<env::awaitable<std::vector<source_coverage::holder>>(std::string)> hosts_with;
    retention_rule_manager* rules =
        nullptr;  // This and the next two are null if there is no store.
    storer* store = nullptr;
    const disk_watch* disk = nullptr;
  };
  // Registers the "keep" document kind.
  retention_handlers(env::environment env, parts of);

  ulid node() const override { return of_.members.self().id; }
  env::awaitable<result<api::keep_list>> list() override;
  env::awaitable<result<api::keep_plan>> plan(api::keep_change change) override;
  env::awaitable<result<api::keep_plan>> save(const http::request& by,
                                              api::keep_change change) override;
  env::awaitable<result<api::store_keeping>> own(api::retention_request what) override;

 private:
  env::awaitable<result<cluster_keeping>> ask_stores(api::retention_request what);
  env::awaitable<void> ask_stores_for_list();
  env::awaitable<std::vector<api::notice>> objections_to(std::string topic, duration kept);
  env::awaitable<result<>> review(const http::request& by, const document::title& of,
                                  const document::edition& next);
  void add_room(api::store_keeping& s) const;

  env::environment env_;
  parts of_;
  result<cluster_keeping> listed_;
  shared_round list_round_;
  std::uint64_t listed_version_ = 0;  // The version of the documents when `listed_` was fetched.
};

}  // namespace oklog::node
