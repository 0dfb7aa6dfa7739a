// Lets an admin dismiss entries from the loss logs of all nodes. The dismissals are stored in one
// shared document, so they also reach nodes that are down. Use only on the event loop thread.
#pragma once

#include <vector>

#include "node/feature.h"
#include "oklog/loss/log.h"

namespace oklog::node {

class status_reporter;

struct dismissal_counts {
  std::uint64_t dismissed = 0;
  std::uint64_t ongoing = 0;  // The dismissed entries whose conditions have not ended.
  std::uint64_t held = 0;     // The selected entries that cannot be dismissed.
};
// Fails with `invalid` if `d` would dismiss none of the entries.
result<dismissal_counts> count_dismissed(const std::vector<loss::entry>& entries,
                                         const loss::dismissal& d);

class dismissal_keeper {
 public:
  // `status` must outlive this object.
  dismissal_keeper(node_core core, status_reporter& status, http::router& routes);

  // Passes every change of the dismissals to this node's loss log, until the task is cancelled.
  env::awaitable<void> run();

 private:
  std::vector<loss::dismissal> in_effect(std::vector<loss::dismissal> added = {}) const;
  env::awaitable<result<>> save(const http::request& by, loss::dismissal d);
  env::awaitable<result<>> dismiss(const http::request& r, http::responder& out);

  const node_core core_;
  status_reporter& status_;
};

}  // namespace oklog::node
