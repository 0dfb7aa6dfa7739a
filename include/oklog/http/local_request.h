// Lets a handler ask another route of its own server, without a connection.
#pragma once

#include <cstddef>
#include <string>

#include "oklog/http/router.h"

namespace oklog::http {

// A response that is held in memory, up to a limit.
struct held_response {
  response_head head;
  std::string body;
  bool truncated = false;  // the body was too long, and this is its beginning
};

// Runs the handler of GET `target` with the rights of whoever sent `outer`. As over a connection,
// the status is 404 if there is no such route, and 403 if these rights do not suffice. Errors:
// invalid (the target), closed (the handler broke its answer off), cancelled.
env::awaitable<result<held_response>> get_locally(env::environment env, const router& routes,
                                                  const request& outer, std::string target,
                                                  std::size_t bytes_max);

}  // namespace oklog::http
