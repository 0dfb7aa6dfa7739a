// Ends web UI sessions on all nodes by storing the sign-out lists in a fixed set of the cluster's
// documents (rule K79). Use only on the event loop thread.
//
// If two nodes write a document at once, one version wins, and after a long network partition the
// other may not even stay in the history. Each node therefore remembers every sign-out that it has
// seen, and writes the document again if the current version lacks one.
#pragma once

#include <array>
#include <cstddef>
#include <string_view>
#include <vector>

#include "node/access/sign_out_list.h"
#include "node/access/sign_out_service.h"
#include "node/feature.h"
#include "oklog/base/seldom.h"
#include "oklog/document/document.h"

namespace oklog::node {

class sign_out_keeper final : private sign_out_service {
 public:
  sign_out_keeper(node_core core, http::router& routes);

  // Saves the sign-outs that the documents lack, until the task is cancelled.
  env::awaitable<void> run();

 private:
  bool has_ended(const session_identity& session) const override;
  wall_time next_start(std::string_view user) const override;
  env::awaitable<void> end(const http::request& r, session_identity session) override;
  bool has_older_nodes() const override;

  void read_documents();
  env::awaitable<result<>> save(std::size_t shard);
  env::awaitable<result<>> publish(const http::request& r, std::string_view user);
  env::awaitable<result<>> end_all(const http::request& r, http::responder& out);

  struct shard_state {
    sign_out_list known;                      // Every sign-out that this node has seen.
    sign_out_list saved;                      // The contents of the document's current version.
    std::vector<document::version> versions;  // The versions that have been read.
  };
  const node_core core_;
  std::array<shard_state, sign_out_list::shards> shards_;
  seldom overflows_;
  seldom failures_;
};

}  // namespace oklog::node
