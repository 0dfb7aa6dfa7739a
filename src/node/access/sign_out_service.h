// The interface through which web UI sessions are ended on all nodes. Event loop only.
#pragma once

#include <string_view>

#include "node/access/sign_out_list.h"
#include "oklog/env/scheduler.h"
#include "oklog/http/message.h"

namespace oklog::node {

class sign_out_service {
 public:
  virtual ~sign_out_service() = default;
  virtual bool has_ended(const session_identity& session) const = 0;
  // Returns the time to record as the beginning of a new session of the user.
  virtual wall_time next_start(std::string_view user) const = 0;
  // Ends the session on this node at once, and then waits up to 5 seconds for other nodes to save
  // the change. If that fails, the response to `r` has a warning, and the node keeps trying.
  virtual env::awaitable<void> end(const http::request& r, session_identity session) = 0;
  // Returns true if some node is too old to enforce sign-outs and to read the new cookies.
  virtual bool has_older_nodes() const = 0;
};

}  // namespace oklog::node
