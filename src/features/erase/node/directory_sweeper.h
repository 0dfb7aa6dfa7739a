// Erases listed records from the files of a data directory that no query reads (rule E10):
//
//   the trash       is written again as sound segments, under the same names
//   quarantine/     a file of which nothing is missing elsewhere is deleted. Any other is written
//                   again with its other lines and its unreadable bytes, which the receipt names
//   anything else   is never changed (rule C8), but named in the receipt if it holds such lines
//
// Questions are asked here too, since these lines were in no answer. What the question of an
// erasure with -once matches leaves these files, but goes on no list: it may be the copy of a line
// that came later. Loop thread only.
#pragma once

#include <map>
#include <string>

#include "features/erase/node/once_questions.h"
#include "features/erase/node/swept_place.h"
#include "features/erase/node/unused_files.h"
#include "oklog/ingest/ingest_log.h"
#include "oklog/store/store_log.h"

namespace oklog::node {

class directory_sweeper final : public swept_place {
 public:
  // All outlive it.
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
    boot_time since{};      // it has had that size
    bool predates = false;  // it was there when the erasures last changed
    std::string failure;    // of the last attempt to rewrite it
    boot_time retry{};
    std::set<ulid> matched_by;  // erasures with -once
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
  // True if the file is gone, or holds no listed record any more.
  env::awaitable<bool> rewrite(const unused_file& file, known_file& known);

  mutable once_questions once_;
  store_log* store_ = nullptr;  // one of the two is null
  const ingest::ingest_log* queue_ = nullptr;
  std::string dir_;
  erasures_ptr listed_with_;                 // in force when the directory was last listed
  std::map<std::string, known_file> files_;  // by path
};

}  // namespace oklog::node
