// Erases listed records from an ingester's queue (rule E10). Normally a store takes each file
// within seconds, and does that itself. So a file is read here only once it has waited for
// -store.erase-delay. Loop thread only.
#pragma once

#include <map>
#include <string>

#include "features/erase/node/swept_place.h"
#include "node/ingest/ingester.h"

namespace oklog::node {

class queue_sweeper final : public swept_place {
 public:
  // All outlive it.
  queue_sweeper(env::environment env, erasure_source& erasures, duration delay, ingester& in);

  std::string name() const override { return "queue"; }

 private:
  using queued_file = ingest::ingest_log::queued_file;
  struct known_file : file_memory {
    std::size_t blocks = 0;  // that were read: an active file grows
    std::string failure;     // of the last attempt to rewrite it
    boot_time retry{};
  };

  env::awaitable<std::vector<leftover>> sweep(erasures_ptr erasures, bool due) override;
  std::uint64_t new_files(const erasure_in_force& e) const override;
  // Nothing if it is clean.
  env::awaitable<std::optional<leftover>> clear(const queued_file& file, erasures_ptr erasures,
                                                bool due);
  env::awaitable<result<>> compare(const queued_file& file, known_file& known,
                                   erasures_ptr erasures);
  // True if the file is gone. Otherwise it is busy, or `known.failure` says why not.
  env::awaitable<bool> rewrite(const std::string& id, known_file& known);
  std::string path_of(const std::string& id) const;

  ingester& in_;
  std::map<std::string, known_file> files_;      // by id
  std::map<std::string, std::uint64_t> passed_;  // by id: the last block that the last pass saw
};

}  // namespace oklog::node
