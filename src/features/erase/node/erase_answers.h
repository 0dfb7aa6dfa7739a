// The parts that make erasures and give receipts, wired together. A node without a store only says
// what it still has. Loop thread only.
#pragma once

#include <memory>

#include "features/erase/node/erasure_maker.h"
#include "features/erase/node/erasure_receipts.h"
#include "features/erase/node/erasure_watch.h"

namespace oklog::node {

class erase_answers final : public api::erase_service {
 public:
  // All outlive it.
  struct parts {
    const membership& members;
    erasure_keeper& keeper;
    new_formats& formats;
    query_services& queries;
    const document_keeper& documents;
    authorizer& access;
    storer* store;  // null without one
  };
  // The clock of `env` is the one that dates lines.
  erase_answers(env::environment env, const parts& of, metrics_registry& registry);

  void on_cases(case_finder find);
  void on_other_clusters(cluster_finder find);
  void add_routes(http::router& routes);
  void add_status(api::node_status& s) const;
  // Until its task is stopped.
  env::awaitable<void> run();

  ulid node() const override { return keeper_.node(); }
  env::awaitable<result<>> find(erasure_request what, bool dry_run, http::responder& out) override;
  env::awaitable<result<api::erase_confirmation>> confirm(const http::request& by, ulid id,
                                                          bool allow_partial) override;
  env::awaitable<result<api::erase_confirmation>> end(const http::request& by, ulid id) override;
  env::awaitable<result<std::vector<api::erase_receipt>>> receipts(std::optional<ulid> id) override;
  api::node_remains remains(const std::vector<ulid>& ids) const override;

 private:
  env::awaitable<void> look();

  env::environment env_;
  erasure_keeper& keeper_;
  std::unique_ptr<erasure_receipts> receipts_;  // null without a store, like the next two
  std::unique_ptr<erasure_maker> maker_;
  std::unique_ptr<erasure_watch> watch_;
};

}  // namespace oklog::node
