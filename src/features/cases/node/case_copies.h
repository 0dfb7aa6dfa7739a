// Replicates each file of an open case according to the replication factor, and deletes the files
// of closed cases. Use only on the event loop.
//
// All files of a case have the same home stores, which are those ranked highest for the case's
// name. A home store fetches its missing files. Any other store deletes a file only after enough
// higher-ranked stores have verified their replicas, so two stores cannot both delete it (rule
// K13).
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "features/cases/node/case_book.h"
#include "node/lists/hashed_files.h"
#include "node/store/storer.h"
#include "oklog/api/status_api.h"

namespace oklog::node {

// Records which case files each running store has.
struct case_inventory {
  struct store {
    cluster::member member;
    std::set<std::string> files;
  };
  std::map<std::string, store> stores;  // Keyed by ID, including this store.
  std::vector<std::string> unheard;     // One message for each store that did not respond.

  bool has(const std::string& store_id, const std::string& file) const;
};

class case_copies {
 public:
  struct parts {
    const membership& members;
    storer& store;
    document_keeper& documents;
    case_book& book;
    hashed_files& files;
  };
  // The objects referenced by `of` must outlive this object.
  case_copies(env::environment env, parts of);

  // Repairs, verifies and deletes case files until the task is stopped.
  env::awaitable<void> run();
  // Deletes the files of closed cases and of failed additions.
  env::awaitable<void> sweep();
  // Marks the files of a failed addition for immediate deletion.
  void abandon(const std::set<std::string>& files);

  unsigned wanted() const;
  // Asks other stores to fetch these files until there are enough replicas or no more stores to
  // try. Sets the replica count in `outcome`, and adds a warning for each store that failed.
  env::awaitable<void> spread(const std::string& case_name, const case_file_map& files,
                              api::case_added& outcome);
  env::awaitable<case_inventory> survey();
  api::case_view view_of(const open_case& c, const case_inventory& found) const;
  void add_status(api::node_status& s) const;

 private:
  // Returns the IDs of the stores that may hold the case, in order of preference.
  std::vector<std::string> ranking(const std::string& case_name,
                                   const std::set<std::string>& without) const;
  env::awaitable<void> round();
  env::awaitable<void> tend(const open_case& c, const case_inventory& found);
  env::awaitable<void> fetch(const std::string& file, const case_inventory& found);
  env::awaitable<void> release(const std::string& file, std::vector<cluster::member> holders);
  env::awaitable<void> scrub(const case_ledger& ledger, const case_inventory& found);
  bool may_delete_unknown(const case_ledger& ledger) const;
  void report(const char* what, const std::string& file, const error& why);

  env::environment env_;
  parts of_;
  std::set<std::string> abandoned_;
  std::map<std::string, boot_time> surplus_since_;
  std::map<std::string, boot_time> checked_;
  std::vector<api::notice> notices_;
  bool documents_whole_ = false;  // True if no documents were ever quarantined as damaged.
  seldom failures_;
};

}  // namespace oklog::node
