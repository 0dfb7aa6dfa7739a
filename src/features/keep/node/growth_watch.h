// While a disk is full or filling, or the limit on size raises a warning, finds out from the
// indexes of the store and the queue who is the cause (topic_growth.h). Loop thread only.
#pragma once

#include <vector>

#include "node/disk/disk_watch.h"
#include "node/ingest/ingester.h"
#include "node/store/storer.h"
#include "oklog/api/status_api.h"

namespace oklog::node {

class growth_watch {
 public:
  // All outlive it. A half that the node does not have is null.
  growth_watch(env::environment env, const disk_watch& disk, ingester* in, storer* st)
      : env_(env), disk_(disk), in_(in), st_(st) {}

  // Until its task is stopped.
  env::awaitable<void> run();
  void add_status(api::node_status& s) const;

 private:
  bool is_short_of_room() const;
  env::awaitable<duration> look();

  env::environment env_;
  const disk_watch& disk_;
  ingester* in_;
  storer* st_;
  std::vector<api::notice> found_;
};

}  // namespace oklog::node
