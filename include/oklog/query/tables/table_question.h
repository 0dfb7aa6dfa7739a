// An aggregation that a feature defines and that other nodes can run. Immutable and thread-safe.
#pragma once

#include <string>

namespace oklog {

class table_question {
 public:
  virtual ~table_question() = default;

  // Serializes the request for another node (docs/dev/node-protocol.md, "Sums").
  virtual std::string text() const = 0;
};

}  // namespace oklog
