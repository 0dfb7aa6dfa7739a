// Erases records from the files in a data directory that queries never read (rule E10):
//
// * Files in the trash are rewritten as valid segments under the same names.
// * A file in quarantine/ is deleted if all of its lines exist elsewhere. Otherwise it is rewritten
//   with its remaining lines and its unreadable bytes, which the receipt reports.
// * Other files are never modified (rule C8), but the receipt names them if they have erased lines.
//
// The erasures' queries also run on these files, because the initial search did not cover them. The
// matches of a -once query are removed from these files but are not added to the erasure's list,
// because they may be copies of lines that arrived later. Loop thread only.
#pragma once

#include <map>
#include <string>

#include "features/erase/node/one_time_queries.h"
#include "features/erase/node/swept_location.h"
#include "features/erase/node/unused_files.h"
#include "oklog/ingest/ingest_log.h"
#include "oklog/store/store_log.h"

namespace oklog::node {

class directory_sweeper final : public swept_location {
 public:
  // The referenced arguments must outlive the sweeper.
  directory_sweeper(env::environment env, erasure_keeper& erasures, duration delay,
                    store_log& store);
  directory_sweeper(env::environment env, erasure_keeper& erasures, duration delay,
                    const ingest::ingest_log& queue);

  std::string name() const override {
    return store_ != nullptr ? "trash and quarantine" : "quarantine of the queue";
  }

 private:
  struct known_file : file_memory {
    std::uint64_t bytes = 0;
    boot_time since{};      // When the file was first seen with this size.
    bool predates = false;  // True if the file existed when the erasures last changed.
    std::string failure;    // The error of the last attempt to rewrite the file.
    boot_time retry{};
    std::set<ulid> matched_by;  // The -once erasures whose queries match lines in the file.
  };

  env::awaitable<std::vector<leftover>> sweep(erasures_ptr erasures, bool due) override;
  erasures_ptr applied() const override { return once_.added_to_those_in_force(); }
  std::uint64_t arrivals() const override;
  bool in_use(const unused_file& file) const;
  known_file& memory_of(const unused_file& file);
  env::awaitable<void> clear(const unused_file& file, erasures_ptr erasures, bool due,
                             std::vector<leftover>& left);
  env::awaitable<result<>> compare(const unused_file& file, known_file& known,
                                   erasures_ptr erasures);
  // Returns true if the file is gone or no longer contains erased records.
  env::awaitable<bool> rewrite(const unused_file& file, known_file& known);

  mutable one_time_queries once_;
  store_log* store_ = nullptr;  // Exactly one of `store_` and `queue_` is null.
  const ingest::ingest_log* queue_ = nullptr;
  std::string dir_;
  erasures_ptr listed_with_;  // The erasures in effect when the directory was last listed.
  std::map<std::string, known_file> files_;  // Keyed by path.
};

}  // namespace oklog::node
