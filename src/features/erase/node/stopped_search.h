// A stopped erasure matches no new lines, but a node may not have searched its older lines yet, for
// example because it was down. Each node therefore searches the segments and queued lines that it
// has when it learns of the stop. The query is kept until all have (rule E13). Loop thread only.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "node/erasures/erasure_location.h"
#include "node/erasures/erasure_source.h"
#include "oklog/ingest/ingest_log.h"
#include "oklog/store/store_log.h"

namespace oklog::node {

class stopped_search final : public erasure_location {
 public:
  // The arguments must outlive this object. `store` or `queue` is null if the node has none.
  stopped_search(env::environment env, erasure_source& erasures, const store_log* store,
                 const ingest::ingest_log* queue)
      : env_(env), erasures_(erasures), store_(store), queue_(queue) {}

  // Runs until the task is cancelled. REQUIRES: the node has not exchanged erasures yet.
  env::awaitable<void> run();

  std::string name() const override { return "lines stored before a stop"; }
  erasure_remains remains_of(const erasure_in_force& e) const override;

 private:
  // Holds either one segment or the blocks of the queue, which stay readable after a merge.
  struct source {
    segment_ptr segment;
    std::vector<block_ref> queued;
  };

  std::vector<source> sources_for(const erasure_in_force& e, bool after_restart) const;
  bool is_needed(const ulid& id) const;
  env::awaitable<void> search_all(erasure_in_force e, std::vector<source> sources);
  env::awaitable<result<>> search(const erasure_in_force& e, const source& from);

  env::environment env_;
  erasure_source& erasures_;
  const store_log* store_;
  const ingest::ingest_log* queue_;
  std::map<ulid, erasure_remains> left_;  // Has an entry for each erasure whose search has begun.
};

}  // namespace oklog::node
