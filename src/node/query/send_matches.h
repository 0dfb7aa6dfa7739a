// Sends the matches of a query to a client, piece by piece.
#pragma once

#include "node/query/match_source.h"
#include "oklog/http/responder.h"

namespace oklog::node {

// Takes what is ready, and sends the bytes that `take` makes of it.
env::awaitable<result<>> send_next(match_source& matches, const match_source::taker& take,
                                   http::responder& out, env::lane on = env::lane::prompt);
// The same up to the last match.
env::awaitable<result<>> send_all(match_source& matches, const match_source::taker& take,
                                  http::responder& out, env::lane on = env::lane::prompt);

}  // namespace oklog::node
