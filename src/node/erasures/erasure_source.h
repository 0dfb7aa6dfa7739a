// What the rest of a node needs of its erasures. Loop thread only.
#pragma once

#include <string>

#include "oklog/env/event.h"
#include "oklog/erasure/erasures_in_force.h"

namespace oklog::node {

class erasure_source {
 public:
  virtual ~erasure_source() = default;

  // Those on this node's disk; never null. Each change makes a new value.
  virtual erasures_ptr in_force() const = 0;
  // Notified after each change.
  virtual env::event& changed() = 0;
  // False after a start until another node was heard, unless there is none to hear.
  virtual bool caught_up() const = 0;

  // Adds to lists (rules E2, E3). Success: on this disk and in force; other nodes follow soon.
  virtual env::awaitable<result<>> add(late_records found) = 0;
  // Merges what the node at `api` ("host:port") has. Concurrent calls share one exchange.
  virtual env::awaitable<result<>> learn_from(ulid peer, std::string api) = 0;
};

}  // namespace oklog::node
