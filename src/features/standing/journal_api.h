// Replication of the state of standing queries (state_journal.h): the store that runs one
// also keeps its state on another store's disk. The state consists of pieces with ids, and a body
// is a sequence of them (state_journal.h). This layer does not parse them.
//
//   POST /standing/_notes?kind=&name=&born=ULID
//       The body has pieces. 200 they are on disk; 400; 507 no room; 503 they cannot be written.
//   POST /standing/_notes?kind=&name=&born=ULID&from=STORE
//       The receiver fetches the pieces that it lacks from STORE. 200 they are on disk.
//   POST /standing/_notes/read?kind=&name=&born=ULID
//       The body is the set of pieces that the sender has. 200 with the others.
//
// `born` identifies the life of the document (document/document.h): one that is deleted and created
// again starts without state. Answers name their store in X-Oklog-Store. An older version answers
// 404.
#pragma once

#include <string>

#include "oklog/document/document.h"
#include "oklog/env/env.h"
#include "oklog/http/client.h"
#include "oklog/http/router.h"

namespace oklog::api {

// The limit of one POST. For more, the receiver fetches the pieces itself.
inline constexpr std::uint64_t journal_body_max = std::uint64_t{4} << 20;
// The limit of the whole state of one query.
inline constexpr std::uint64_t journal_bytes_max = std::uint64_t{1} << 30;

struct journal_id {
  document::title title;
  ulid born;
  friend auto operator<=>(const journal_id&, const journal_id&) = default;
};

class journal_host {
 public:
  virtual ~journal_host() = default;
  virtual ulid store() const = 0;
  // Success: on disk. Errors: invalid, no_space, io, cancelled.
  virtual env::awaitable<result<>> take_pieces(journal_id which, std::string pieces) = 0;
  // Fetches the missing pieces from the store `from`. Also has the errors of journal_client::ask().
  virtual env::awaitable<result<>> fetch_pieces(journal_id which, ulid from) = 0;
  virtual env::awaitable<result<std::string>> pieces_except(journal_id which,
                                                            std::string known) = 0;
};

// `service` outlives the router.
void add_journal_routes(http::router& routes, journal_host& service);

// Asks the store `of` at `api` ("host:port"). Errors: conflict (another one answers there),
// not_found (an older version), no_space, unavailable, timeout, cancelled.
class journal_client {
 public:
  explicit journal_client(env::environment env);

  env::awaitable<result<>> give(std::string api, ulid of, journal_id which, std::string pieces);
  env::awaitable<result<>> offer(std::string api, ulid of, journal_id which, ulid from);
  env::awaitable<result<std::string>> ask(std::string api, ulid of, journal_id which,
                                          std::string known);

 private:
  env::awaitable<result<std::string>> send(std::string url, ulid of, std::string body);
  http::client client_;
};

}  // namespace oklog::api
