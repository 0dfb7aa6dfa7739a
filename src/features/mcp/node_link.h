// How the tools reach the routes of a node: over HTTP in `oklog mcp`, and directly at /mcp. Either
// way it is the node that enforces the client's rights.
#pragma once

#include <cstddef>
#include <string>

#include "oklog/http/local_request.h"

namespace oklog::mcp {

class node_link {
 public:
  virtual ~node_link() = default;
  // GET `target` ("/path?query"). A body over `bytes_max` is truncated. The sentence of an error is
  // shown to the model.
  virtual env::awaitable<result<http::held_response>> get(std::string target,
                                                          std::size_t bytes_max) = 0;
};

}  // namespace oklog::mcp
