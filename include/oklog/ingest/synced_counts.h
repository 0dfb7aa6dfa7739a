// Records how many lines of each queue file have been synced, so that recovery can tell a file that
// was shortened or deleted from an interrupted write. Each queue file has a note in `segments/`.
//
// A note never promises too much, because it is written after the sync and is durably removed
// before its queue file. It is not synced itself, so a power failure can leave it behind the queue
// file.
//
// The methods block. Any thread may call them, but only one at a time for each queue file.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "oklog/base/log.h"
#include "oklog/segment/directory.h"

namespace oklog::ingest {

class synced_counts {
 public:
  synced_counts() = default;
  synced_counts(env::filesystem& fs, const data_directory& dir, logger& log)
      : fs_(&fs), log_(&log), dir_(dir.file("segments")), start_(dir.starts()) {}

  struct note {
    std::uint64_t lines = 0;
    // False if a version without notes has run since, which may have moved the file to the stores.
    bool current = false;
  };
  using notes = std::map<std::string, note>;  // Keyed by segment ID.
  // Returns nullopt if this version has never used the directory. Call this once, at startup.
  std::optional<notes> open() const;

  // Errors are only logged, because a missing note only means that damage may go unnoticed.
  void record(const std::string& id, std::uint64_t lines) const;
  // The queue file may be deleted only if this succeeds.
  result<> release(const std::string& id) const;

 private:
  void warn(const error& failure) const;

  env::filesystem* fs_ = nullptr;
  logger* log_ = nullptr;
  std::string dir_;
  std::uint64_t start_ = 0;
};

}  // namespace oklog::ingest
