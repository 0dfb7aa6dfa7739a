// Keeps each file of an open case on as many stores as there are copies, and deletes those of
// closed cases. Loop thread only.
//
// All files of a case have the same homes: the stores that rank first for its name. A home fetches
// what it lacks. Any other store gives up a file only after enough stores that rank before it have
// checked their copies, so two stores never rely on each other (rule K13).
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

// Which running stores have which files.
struct case_survey {
  struct store {
    cluster::member member;
    std::set<std::string> files;
  };
  std::map<std::string, store> stores;  // by id, this one included
  std::vector<std::string> unheard;     // sentences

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
  // All outlive it.
  case_copies(env::environment env, parts of);

  // Repairs, checks and deletes files until its task is stopped.
  env::awaitable<void> run();
  // Deletes the files of closed cases and of failed additions.
  env::awaitable<void> sweep();
  // These files of a failed addition may go at once.
  void abandon(const std::set<std::string>& files);

  unsigned wanted() const;
  // Has other stores fetch these files of this one, until there are enough copies or no more stores
  // to try. Sets the copies in `outcome`, and adds a warning for each store that failed.
  env::awaitable<void> spread(const std::string& case_name, const case_file_map& files,
                              api::case_added& outcome);
  env::awaitable<case_survey> survey();
  api::case_view view_of(const open_case& c, const case_survey& found) const;
  void add_status(api::node_status& s) const;

 private:
  // The ids of the stores that may keep the case, best first.
  std::vector<std::string> ranking(const std::string& case_name,
                                   const std::set<std::string>& without) const;
  env::awaitable<void> round();
  env::awaitable<void> tend(const open_case& c, const case_survey& found);
  env::awaitable<void> fetch(const std::string& file, const case_survey& found);
  env::awaitable<void> release(const std::string& file, std::vector<cluster::member> holders);
  env::awaitable<void> scrub(const case_ledger& ledger, const case_survey& found);
  bool may_delete_unknown(const case_ledger& ledger) const;
  void report(const char* what, const std::string& file, const error& why);

  env::environment env_;
  parts of_;
  std::set<std::string> abandoned_;
  std::map<std::string, boot_time> surplus_since_;
  std::map<std::string, boot_time> checked_;
  std::vector<api::notice> notices_;
  bool documents_whole_ = false;  // none were ever set aside as damaged
  seldom failures_;
};

}  // namespace oklog::node
