// Reads and writes the documents of cases (case_ledger.h). Loop thread only.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "features/cases/node/case_ledger.h"
#include "node/cluster/roster_keeper.h"
#include "node/documents/document_keeper.h"

namespace oklog::node {

// How long the routes of cases wait for another store's documents or list of files.
inline constexpr duration case_peer_wait = std::chrono::seconds(3);

// "n2 (10.0.0.2:7650)", or with the id if it has no name.
std::string store_for_people(const cluster::member& m);
std::string silent_store(const cluster::member& m, const error& why);

class case_book {
 public:
  // All outlive it.
  case_book(env::environment env, const membership& members, const roster_keeper& roster,
            document_keeper& documents);

  // As this node knows the cases now. Never null.
  std::shared_ptr<const case_ledger> ledger();
  // The other stores that are running.
  std::vector<cluster::member> other_stores() const;
  // A sentence for each store that counts and is not running.
  std::vector<std::string> absent_stores() const;
  // Fetches what the other stores know, so that an addition is seen everywhere once it has
  // returned. Returns a sentence for each store that could not be asked.
  env::awaitable<std::vector<std::string>> catch_up();

  // Success: in force on this node. The text is a warning if too few others have it yet.
  env::awaitable<result<std::string>> write(const http::request& by,
                                            std::map<std::string, std::string> documents);
  env::awaitable<result<>> close(const http::request& by, std::vector<std::string> documents);

 private:
  env::awaitable<result<bool>> fetch_from(ulid store);

  env::environment env_;
  const membership& members_;
  const roster_keeper& roster_;
  document_keeper& documents_;
  std::shared_ptr<const case_ledger> ledger_;
  std::uint64_t version_ = 0;  // of the documents that ledger_ was read from
};

}  // namespace oklog::node
