// The erasures that this node's answers obey, and how it catches up with nodes that know others
// (rule E5). Without a source there are none. Loop thread only.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "node/cluster/membership.h"
#include "node/erasures/erasure_source.h"
#include "oklog/env/env.h"

namespace oklog::node {

// Names the listed records from `from` to `to`, for answer_summary::erased. `list` may be null.
std::string erased_mark(const erased_ptr& list, const ulid& from, const ulid& to);

// Nodes whose mark differs from ours: their addresses, by id.
using differing_nodes = std::map<ulid, std::string>;

class known_erasures {
 public:
  known_erasures() = default;
  // `source` outlives it.
  explicit known_erasures(erasure_source& source) : source_(&source) {}

  // For query::erased.
  erased_ptr listed() const;
  // Returns a sentence for each node whose erasures could not be read.
  env::awaitable<std::vector<std::string>> learn(env::scheduler& loop, differing_nodes from) const;
  // For an answer that asks no other node: after a start, learns from those in service.
  env::awaitable<void> catch_up(env::scheduler& loop, const membership& members) const;
  // Why erasures may be missing although no node was found to differ; usually empty.
  std::string doubt() const;

 private:
  erasure_source* source_ = nullptr;
};

}  // namespace oklog::node
