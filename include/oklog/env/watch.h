// Reports changes in directories, so that thousands of files need not be polled. The reports are
// only hints, because they may be spurious and never include writes from other machines. Callers
// must therefore also scan all files periodically.
#pragma once

#include <string>
#include <vector>

#include "oklog/env/scheduler.h"

namespace oklog::env {

struct dir_changes {
  struct entry {
    std::string directory;  // The path as it was passed to add().
    std::string name;       // Empty if the directory itself was removed or moved.
    friend auto operator<=>(const entry&, const entry&) = default;
  };
  struct event {
    enum class kind { written, created, renamed };
    kind is = kind::written;
    entry at;
    entry from = {};  // The name before a rename. Empty if that directory is not watched.
    bool is_directory = false;
  };
  std::vector<entry> entries;  // Sorted, without duplicates.
  std::vector<event> events;   // In order. Repeated writes to a file may be listed only once.
  bool missed = false;         // If true, events were lost, so any file may have changed.
};

class dir_watch {
 public:
  virtual ~dir_watch() = default;

  // Starts watching a directory. Returns false on a network or overlay file system, or if the
  // system's watch limit is reached. add() and remove() are blocking and thread-safe.
  virtual bool add(const std::string& directory) = 0;
  virtual void remove(const std::string& directory) = 0;
  // Returns false only if it is certain that no process has the file open for writing. This call is
  // blocking and thread-safe.
  virtual bool may_be_written(const std::string& path) = 0;

  // Waits until changes are available, `limit` has passed, or the task is cancelled.
  virtual awaitable<void> wait(duration limit) = 0;
  // Returns the changes since the last call. Loop thread only.
  virtual dir_changes take() = 0;
};

}  // namespace oklog::env
