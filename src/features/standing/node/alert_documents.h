// Serves the routes for alert and receiver documents. It applies the checks in team_alerts.h and
// delegates the rest to the node's document manager. Use it only on the event loop thread.
#pragma once

#include "node/documents/document_keeper.h"
#include "node/turns.h"

namespace oklog::node {

class alert_documents final : private api::document_service {
 public:
  // `documents` and `auth` must outlive this object. `rules_max` is the cluster's limit on alerts.
  alert_documents(env::environment env, document_keeper& documents, const authorizer& auth,
                  std::size_t rules_max);

  void add_routes(http::router& routes);
  // Returns the completed rule from the request's body if the client may test it. Error: invalid.
  result<std::string> rule_to_test(const http::request& by) const;
  // Resumes rules when their pauses end. Runs until the task is cancelled.
  env::awaitable<void> end_pauses();

 private:
  const document::document_set& document_set() const override { return documents_.document_set(); }
  bool knows(std::string_view kind) const override { return documents_.knows(kind); }
  env::awaitable<result<document::edition>> write(const http::request& by, document::title of,
                                                  document::edition next) override;
  api::document_view view_for(const access::principal& who, std::string_view kind) const;

  env::environment env_;
  document_keeper& documents_;
  const authorizer& auth_;
  const std::size_t rules_max_;
  turns team_writes_;  // Serializes team writes, so that each limit check sees earlier writes.
};

}  // namespace oklog::node
