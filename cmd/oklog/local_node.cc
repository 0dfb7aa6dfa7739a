#include "cmd/oklog/local_node.h"

#include <cerrno>
#include <cstring>

#include "oklog/base/error_cause.h"
#include "oklog/env/task_group.h"

namespace oklog::cmd {
namespace {

constexpr duration reach_wait = std::chrono::seconds(5);

env::awaitable<result<>> connect_to_any(env::environment e, std::uint16_t port) {
  CO_TRY_LET(const auto places, co_await e.net.resolve("localhost"));
  error last = fail(errc::unavailable, "localhost has no address");
  for (const std::string& ip : places) {
    const env::endpoint to{ip, port};
    const auto there = co_await e.net.connect(to);
    if (there) co_return result<>{};
    last = there.error();
  }
  co_return last;
}

}  // namespace

error with_advice_if_refused(error e) {
  if (system_error_of(e) == ECONNREFUSED) {
    e.what += ". Check that oklog is running there, and that the address and port are correct";
  }
  return e;
}

error about_usual_node(error e, std::string_view url) {
  const bool nobody = e.code == errc::unavailable && url.starts_with("http://localhost:7650/");
  if (nobody) e.what += std::string("; ") + no_node_here;
  return with_advice_if_refused(std::move(e));
}

env::awaitable<result<>> reach_localhost(env::environment e, std::uint16_t port) {
  auto connecting = connect_to_any(e, port);
  co_return co_await env::with_timeout(e.loop, reach_wait, "localhost", std::move(connecting));
}

}  // namespace oklog::cmd
