// Stores a job's durable state as entries ("pieces") that merge to the same result in any order and
// any number of times (features/standing/sent_set.h). Each job has its own journal object, which it
// must use only on the event loop thread.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/base/ulid.h"
#include "oklog/env/scheduler.h"

namespace oklog::node {

class state_journal {
 public:
  virtual ~state_journal() = default;
  // Returns all available entries, including those on other stores. Errors: io, corruption.
  virtual env::awaitable<result<std::vector<std::string>>> read() = 0;
  // Returns the entries that other nodes have written since the last read. A rule runs on both
  // sides of a network split, and the other side's entries arrive here once the split has healed.
  virtual env::awaitable<result<std::vector<std::string>>> read_new() {
    co_return std::vector<std::string>();
  }
  // Returns true if read() or read_new() has returned the entries of this other store.
  virtual bool has_read(const ulid& /*store*/) const { return true; }
  // Returns once the entry is on the local disk and, if another store is up, on that store's disk.
  // Errors: io, no_space, cancelled.
  virtual env::awaitable<result<>> add(std::string piece) = 0;
  // Returns once the entry is on the local disk, even while add() is waiting for another store. The
  // caller must also pass its contents to add().
  virtual env::awaitable<result<>> add_locally(std::string piece) { return add(std::move(piece)); }
  // Saves an entry that contains the whole state and replaces all entries that this job has
  // read or added so far. See add().
  virtual env::awaitable<result<>> replace(std::string whole) = 0;
  // Returns the number of bytes added since replace(). The caller compacts when this grows large.
  virtual std::size_t loose_bytes() const = 0;
};

}  // namespace oklog::node
