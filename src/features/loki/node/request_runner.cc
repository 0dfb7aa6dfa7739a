#include "features/loki/node/request_runner.h"

#include "oklog/env/task_group.h"

namespace oklog::node {

// The query slot is held while the response is sent, which limits the memory of unread responses.
env::awaitable<result<>> request_runner::answer(http::responder& out, const work& make) const {
  const auto pass = co_await slots_.admit_query(out);
  if (!pass) co_return result<>{};
  auto making = make(pass->bytes());
  result<std::string> body =
      co_await env::with_timeout(env_.loop, loki_question_time_max, "the query", std::move(making));
  if (!body && body.error().code == errc::timeout) {
    co_return fail(errc::timeout, "the query timed out after " +
                                      format_duration(loki_question_time_max) +
                                      ". Use a shorter range, or select fewer streams");
  }
  if (!body) co_return body.error();
  co_return co_await out.send_json(200, std::move(*body), http::json_headers::utf8_no_store);
}

}  // namespace oklog::node
