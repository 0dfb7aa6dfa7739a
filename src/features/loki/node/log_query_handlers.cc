#include "features/loki/node/log_query_handlers.h"

#include "features/loki/node/log_search.h"
#include "features/loki/node/log_tail.h"
#include "features/loki/routes/loki_answer.h"

namespace oklog::node {
namespace {

std::string tail_client_of(const http::request& r) {
  const bool named = r.who->by != access::auth_method::none &&
                     r.who->by != access::auth_method::open_line &&
                     r.who->by != access::auth_method::address;
  return named ? "name " + r.who->name : "address " + r.remote.ip;
}

std::string log_answer_json(logql::line_encoding encoding, found_lines found, duration took) {
  const api::loki::response_cost cost{found.stats, took, found.lines.size()};
  const std::string streams = logql::streams_result(encoding, std::move(found.lines));
  return encoding == logql::line_encoding::legacy
             ? api::loki::legacy_answer(streams, cost, found.warnings)
             : api::loki::result_answer(streams, cost, found.warnings);
}

}  // namespace

env::awaitable<result<>> log_query_handlers::answer_logs(const api::loki::log_query_request& q,
                                                         http::responder& out) {
  const request_runner::work work = [&](std::size_t memory) { return make_answer(q, memory); };
  co_return co_await runner_.answer(out, work);
}

env::awaitable<result<std::string>> log_query_handlers::make_answer(
    const api::loki::log_query_request& q, std::size_t memory) {
  const boot_time begun = env_.clock.boot();
  const format_set formats = matches_.formats();
  const auto compile = [&] { return compiled_logs::make(q, env_.fs, formats); };
  CO_TRY_LET(const compiled_logs compiled, co_await env::offload(env_.loop, compile));
  log_search search(env_.loop, matches_, q, compiled, memory);
  CO_TRY_LET(found_lines found, co_await search.run());
  CO_TRY(api::loki::check_complete(q.by, found.warnings));
  const duration took = env_.clock.boot() - begun;
  const auto render = [&] { return log_answer_json(q.encoding, std::move(found), took); };
  co_return co_await env::offload(env_.loop, render);
}

env::awaitable<result<>> log_query_handlers::tail(const api::loki::tail_request& q,
                                                  const http::request& upgrade,
                                                  http::responder& out) {
  const format_set formats = matches_.formats();
  const auto compile = [&] { return compiled_logs::make(q.history, env_.fs, formats); };
  CO_TRY_LET(const compiled_logs compiled, co_await env::offload(env_.loop, compile));
  const std::string client = tail_client_of(upgrade);
  if (tails_[client] >= tails_of_client_max) {
    const std::string why = "max concurrent tail requests limit exceeded: a client may have " +
                            std::to_string(tails_of_client_max) + " at once";
    co_await slots_.refuse(out, why);
    co_return result<>{};
  }
  ++tails_[client];
  log_tail session(env_, matches_, q, compiled, upgrade, out);
  co_await session.run(streams_);
  if (--tails_[client] == 0) tails_.erase(client);
  co_return result<>{};
}

}  // namespace oklog::node
