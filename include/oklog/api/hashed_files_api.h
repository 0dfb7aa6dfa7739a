// How nodes fetch files that are named by their SHA-256 from each other: routes and client. FOLDER
// is "lists" or "cases". Files are only ever pulled, from addresses that gossip knows.
//
//   GET  /-/FOLDER/_files                       200 the names of its files, one a line
//   GET  /-/FOLDER/_files?name=HASH             200 the bytes of that file; 404
//   POST /-/FOLDER/_files?name=HASH&from=ULID   The receiver fetches the file from that member.
//                                               200 once it is on its disk; 507 no room
//
// Answers 200 name their node in X-Oklog-Node. An older version answers 404.
#pragma once

#include <set>
#include <string>

#include "oklog/base/ulid.h"
#include "oklog/http/client.h"
#include "oklog/http/router.h"

namespace oklog::api {

// The name of a file with these bytes: 64 lower-case digits, as `sha256sum` prints them.
std::string hashed_name(std::string_view bytes);
bool is_hashed_name(std::string_view name);

class hashed_file_service {
 public:
  virtual ~hashed_file_service() = default;
  virtual ulid node() const = 0;
  virtual std::set<std::string> names() const = 0;
  virtual env::awaitable<result<std::string>> read(std::string name) = 0;
  virtual env::awaitable<result<>> fetch_from(ulid from, std::string name) = 0;
};

// `service` outlives the router. REQUIRES: the list of routes has "/-/FOLDER/_files".
void add_hashed_file_routes(http::router& routes, const std::string& folder,
                            hashed_file_service& service);

// `api`: "host:port" of the node `of`. Errors: not_found (no such file, or an older version),
// conflict (another node answers there), no_space, unavailable, timeout, cancelled.
class hashed_file_client {
 public:
  hashed_file_client(env::environment env, const std::string& folder);

  env::awaitable<result<std::set<std::string>>> names(std::string api, ulid of);
  // The caller checks the hash.
  env::awaitable<result<std::string>> fetch(std::string api, ulid of, std::string name,
                                            std::uint64_t bytes_max);
  // Success: `of` has fetched the file from `from`, and has it on disk.
  env::awaitable<result<>> tell(std::string api, ulid of, std::string name, ulid from);

 private:
  std::string path_;
  http::client client_;
  http::client patient_;
};

}  // namespace oklog::api
