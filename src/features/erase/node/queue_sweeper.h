// Erases records from an ingester's queue (rule E10). Normally a store collects each file within
// seconds and erases them itself, so this class reads a file only after it has been queued for
// -store.erase-delay. Loop thread only.
#pragma once

#include <map>
#include <string>

#include "features/erase/node/swept_location.h"
#include "node/ingest/ingester.h"

namespace oklog::node {

class queue_sweeper final : public swept_location {
 public:
  // The referenced arguments must outlive the sweeper.
  queue_sweeper(env::environment env, erasure_source& erasures, duration delay, ingester& in);

  std::string name() const override { return "queue"; }

 private:
  using queued_file = ingest::ingest_log::queued_file;
  struct known_file : file_memory {
    std::size_t blocks = 0;  // The number of blocks checked, because an active file grows.
    std::string failure;     // The error of the last attempt to rewrite the file.
    boot_time retry{};
  };

  env::awaitable<std::vector<leftover>> sweep(erasures_ptr erasures, bool due) override;
  std::uint64_t new_files(const erasure_in_force& e) const override;
  // Returns nullopt if the file is clean.
  env::awaitable<std::optional<leftover>> clear(const queued_file& file, erasures_ptr erasures,
                                                bool due);
  env::awaitable<result<>> compare(const queued_file& file, known_file& known,
                                   erasures_ptr erasures);
  // Returns true if the file is gone. Otherwise, the file is busy or `known.failure` is set.
  env::awaitable<bool> rewrite(const std::string& id, known_file& known);
  std::string path_of(const std::string& id) const;

  ingester& in_;
  std::map<std::string, known_file> files_;      // Keyed by file ID.
  std::map<std::string, std::uint64_t> passed_;  // Each file's last block offset in the last pass.
};

}  // namespace oklog::node
