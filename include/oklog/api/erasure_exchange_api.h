// How nodes exchange their erasures: routes and client. Like documents, erasures are only pulled,
// from addresses that gossip knows.
//
//   GET /-/erase/_exchange?unless=HASH
//       200 the id and the state of each erasure, 32 bytes each; 304 if HASH is their digest.
//   POST /-/erase/_files
//       The body has ids, separated by commas. 200 the files of the first few, each after its size.
//   POST /-/erase/_exchange?from=ULID
//       That member has changes, and the receiver fetches them. 200 once they are on its disk.
//
// Answers 200 and 304 name their node in X-Oklog-Node. A version without erasures answers 404.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "oklog/env/env.h"
#include "oklog/erasure/erasure_set.h"
#include "oklog/http/client.h"
#include "oklog/http/router.h"

namespace oklog::api {

class erasure_exchange {
 public:
  virtual ~erasure_exchange() = default;
  virtual ulid node() const = 0;
  virtual std::shared_ptr<const erasure_set> written() const = 0;  // never null
  // Success: what `from` had is on this disk.
  virtual env::awaitable<result<>> fetch_from(ulid from) = 0;
};

// Both outlive the router.
void add_erasure_exchange_routes(http::router& routes, erasure_exchange& service,
                                 env::scheduler& loop);

// `api`: "host:port". Errors: conflict (another node answers there), corruption, not_found (an
// older version), unavailable, timeout, cancelled.
class erasure_peer_client {
 public:
  explicit erasure_peer_client(env::environment env);

  // What the node `of` has; nothing if its digest is `ours`.
  env::awaitable<result<std::optional<erasure_index>>> look(std::string api, ulid of, hash128 ours);
  // At least one of `ids`, and as many as fit into an answer.
  env::awaitable<result<std::vector<erasure>>> fetch(std::string api, ulid of,
                                                     std::vector<ulid> ids);
  // Success: `to` has what `from` had.
  env::awaitable<result<>> tell(std::string api, ulid to, ulid from);

 private:
  http::client client_;
};

}  // namespace oklog::api
