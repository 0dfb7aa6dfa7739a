#include "node/query/send_matches.h"

#include "oklog/env/task_group.h"

namespace oklog::node {

env::awaitable<result<>> send_next(match_source& matches, const match_source::taker& take,
                                   http::responder& out, env::lane on) {
  CO_TRY_LET(const std::string piece, co_await matches.step(take, on));
  if (!piece.empty()) {
    CO_TRY(co_await out.write(piece));
  }
  const bool stopped = co_await env::is_cancelled();
  if (stopped || out.cancelled()) co_return fail(errc::cancelled, "the client has disconnected");
  co_return result<>{};
}

env::awaitable<result<>> send_all(match_source& matches, const match_source::taker& take,
                                  http::responder& out, env::lane on) {
  while (!matches.done()) {
    CO_TRY(co_await send_next(matches, take, out, on));
  }
  co_return result<>{};
}

}  // namespace oklog::node
