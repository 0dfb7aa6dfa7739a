// The durable state of a transfer or an alert: pieces that merge to the same result in any order,
// and any number of times (features/standing/sent_set.h). One object per job; loop thread only.
#pragma once

#include <string>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/env/scheduler.h"

namespace oklog::node {

class state_journal {
 public:
  virtual ~state_journal() = default;
  // All available pieces, including those of other stores. Errors: io, corruption.
  virtual env::awaitable<result<std::vector<std::string>>> read() = 0;
  // Success: it is on this disk, and on that of another store if one is alive. Errors: io,
  // no_space, cancelled.
  virtual env::awaitable<result<>> add(std::string piece) = 0;
  // The same for a piece that contains all others, which become obsolete.
  virtual env::awaitable<result<>> replace(std::string whole) = 0;
  // Bytes added since the last replace(). The caller compacts when this gets large.
  virtual std::size_t loose_bytes() const = 0;
};

}  // namespace oklog::node
