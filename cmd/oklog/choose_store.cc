#include "cmd/oklog/choose_store.h"

#include <algorithm>
#include <vector>

#include "cmd/oklog/store_url.h"
#include "oklog/api/call.h"
#include "oklog/env/event.h"
#include "oklog/env/real.h"
#include "oklog/env/task_group.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr duration store_head_start = std::chrono::seconds(1);
constexpr duration store_probe_wait = std::chrono::seconds(5);

struct store_candidate {
  enum class state { ready, not_ready, failed, waiting };  // Earlier states are preferred.

  std::string address;
  std::string url;
  state is = state::waiting;
  std::string why = "it is slow to respond";
};
using store_candidates = std::vector<store_candidate>;

// Most 4xx statuses count as ready, because a proxy may require the token, which is not sent here.
// Status 400 comes from the wrong kind of port, such as one for log lines.
env::awaitable<result<>> request_readiness(env::environment e, store_candidate& node) {
  http::client client(e);
  http::client_request request = api::get_request(node.url + "/-/ready");
  request.anonymous = true;
  CO_TRY_LET(auto response, co_await client.send(std::move(request)));
  if (response.status() < 500 && response.status() != 400) co_return result<>{};
  const api::refusal why = co_await api::read_refusal(e, response);
  const bool by_node = why.status == 503 && why.from == api::refusal::origin::node;
  co_return fail(by_node ? errc::busy : errc::unavailable, api::error_of(why, {}).what);
}

env::awaitable<void> probe_store(env::environment e, store_candidate& node, env::event& ended) {
  using enum store_candidate::state;
  auto asking = request_readiness(e, node);
  const auto done =
      co_await env::with_timeout(e.loop, store_probe_wait, "the request", std::move(asking));
  const bool cancelled = co_await env::is_cancelled();
  if (cancelled) co_return;
  node.is = done ? ready : done.error().code == errc::busy ? not_ready : failed;
  if (!done) node.why = done.error().what;
  ended.notify();
}

// Starts each probe when an earlier one has failed or had its head start, until a node is ready.
env::awaitable<int> probe_stores(env::environment e, store_candidates& all) {
  using enum store_candidate::state;
  const auto any = [&all](auto s) { return std::ranges::count(all, s, &store_candidate::is) > 0; };
  env::event ended(e.loop);
  env::task_group probes(e.loop);
  for (std::size_t next = 0; !any(ready) && any(waiting); ++next) {
    if (next < all.size()) probes.spawn(probe_store(e, all[next], ended));
    (void)co_await ended.wait_for(store_head_start);
  }
  probes.stop();
  co_await probes.join();
  co_return exit_done;
}

// The caller is a copy, because the schemes of rejected addresses must not affect later requests.
void probe_with(command_caller self, store_candidates& all) {
  for (const store_candidate& node : all) self.expect(node.url);
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  env::environment e = world.env();
  e.self = &self;
  (void)world.run(probe_stores(e, all), end_by);
}

std::optional<std::string> with_login(const flags& f, command_caller& self,
                                      const std::string& base) {
  const result<> done = self.use_login(base);
  if (done) return base;
  (void)say(f.verb().c_str(), done.error().what, exit_usage);
  return std::nullopt;
}

}  // namespace

std::optional<std::string> choose_store(const flags& f, command_caller& self, std::string& store,
                                        if_no_store otherwise) {
  const std::vector<std::string> addresses = store_addresses(store);
  const bool several = addresses.size() > 1;
  store_candidates all;
  for (const std::string& address : addresses) {
    auto url = store_url(address);
    if (!url) {
      const std::string which = several ? "address " + std::to_string(all.size() + 1) + ": " : "";
      (void)f.wrong("store", which + url.error().what);
      return std::nullopt;
    }
    all.push_back({address, std::move(*url)});
  }
  if (self.begin(f, several ? "" : all.front().url)) return std::nullopt;
  if (!several) return with_login(f, self, all.front().url);
  probe_with(self, all);
  const auto chosen = std::ranges::min_element(all, {}, &store_candidate::is);
  const bool none = chosen->is == store_candidate::state::failed;
  std::string report = none ? "none of the nodes in -store responded:"
                            : "using " + printable(chosen->address) + " instead of:";
  for (auto node = all.begin(); node != (none ? all.end() : chosen); ++node) {
    report.append("\n  ").append(printable(node->address)).append(": ").append(node->why);
  }
  if (none) report += "\nCheck that oklog is running there, and that the addresses are correct.";
  if (none || chosen != all.begin()) (void)say(f.verb().c_str(), report, exit_done);
  if (none && otherwise == if_no_store::fail) return std::nullopt;
  self.expect(chosen->url);
  store = chosen->address;
  return with_login(f, self, chosen->url);
}

}  // namespace oklog::cmd
