#include "oklog/env/connect.h"

#include "oklog/env/caller.h"
#include "oklog/env/race.h"
#include "oklog/env/resolve.h"
#include "oklog/env/task_group.h"
#include "oklog/env/tls.h"

namespace oklog::env {
namespace {

using connection = result<std::unique_ptr<stream>>;

awaitable<connection> make_safe(environment env, std::unique_ptr<stream> plain, address to,
                                duration limit) {
  std::optional<tls_start> tls;
  if (env.self != nullptr) tls = env.self->tls(to);
  if (!tls && to.tls) {
    co_return fail(errc::invalid,
                   "cannot connect to " + to.host + " over TLS because TLS is not configured");
  }
  if (!tls) co_return std::move(plain);
  auto shaking_hands = tls_client(env, std::move(plain), std::move(tls->keys), std::move(tls->host),
                                  tls->ca_setting);
  connection made = co_await with_timeout(env.loop, limit, "TLS handshake with " + to.host,
                                          std::move(shaking_hands));
  // Reload the CA file, because it may have been replaced by one that includes the peer's CA.
  if (!made && made.error().code == errc::invalid) co_await env.self->reload();
  co_return made;
}

}  // namespace

awaitable<connection> open_connection(environment env, address to, duration limit) {
  auto resolving = resolve(env, to);
  CO_TRY_LET(auto places,
             co_await with_timeout(env.loop, limit, "looking up " + to.host, std::move(resolving)));
  if (places.empty())
    co_return fail(errc::unavailable, to.host + " does not resolve to an IP address");
  CO_TRY_LET(auto plain, co_await connect_any(env.loop, env.net, std::move(places), limit));
  co_return co_await make_safe(env, std::move(plain), std::move(to), limit);
}

awaitable<connection> open_connection(environment env, address to, endpoint place, duration limit) {
  auto connecting = env.net.connect(place);
  CO_TRY_LET(auto plain, co_await with_timeout(env.loop, limit, "connecting to " + format(place),
                                               std::move(connecting)));
  co_return co_await make_safe(env, std::move(plain), std::move(to), limit);
}

}  // namespace oklog::env
