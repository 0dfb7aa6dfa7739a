// Implements `oklog logout`, which deletes and revokes the tokens that `oklog login` has saved, or
// ends a user's web UI sessions.
#include <utility>

#include "cmd/oklog/access/saved_logins.h"
#include "cmd/oklog/choose_store.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/local_node.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/store_url.h"
#include "cmd/oklog/verbs.h"
#include "oklog/api/call.h"
#include "oklog/base/percent.h"
#include "oklog/env/real.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

// Deletes the sign-ins for these base URLs, or all of them if there are none, and returns them.
result<saved_logins> remove_logins(env::filesystem& fs, const std::vector<std::string>& bases) {
  TRY_LET(saved_logins kept, read_logins(fs));
  saved_logins removed;
  if (bases.empty()) removed.swap(kept);
  for (const std::string& base : bases) {
    saved_login* const login = find_login(kept, base);
    if (login == nullptr) continue;
    removed.push_back(std::move(*login));
    kept.erase(kept.begin() + (login - kept.data()));
  }
  if (removed.empty() && !kept.empty()) {
    return fail(errc::not_found, "you are not signed in to that address, but to " +
                                     kept.front().address_list() +
                                     ". Omit -store and OKLOG_STORE to sign out everywhere");
  }
  if (removed.empty()) return removed;
  TRY(write_logins(fs, kept));
  return removed;
}

env::awaitable<result<saved_logins>> lock_and_remove_logins(env::environment env,
                                                            std::vector<std::string> bases) {
  const auto exists = [&env] { return env.fs.readable_by_others(logins_file()).has_value(); };
  const bool has_file = co_await env::offload(env.loop, exists);
  if (!has_file) co_return saved_logins();
  CO_TRY_LET(const auto lock, co_await lock_logins(env));
  const auto remove = [&env, &bases] { return remove_logins(env.fs, bases); };
  co_return co_await env::offload(env.loop, remove);
}

// The tokens are deleted first, so that they leave this machine even if the provider is down.
env::awaitable<int> sign_out(env::environment env, std::vector<std::string> bases) {
  const auto removed = co_await lock_and_remove_logins(env, std::move(bases));
  if (!removed) co_return say("logout", removed.error().what, exit_failed);
  if (removed->empty()) (void)write_out("You are not signed in.\n");
  int code = exit_done;
  for (const saved_login& login : *removed) {
    (void)write_out("Signed out of " + login.address_list() + ".\n");
    if (login.refresh_token.empty()) continue;
    signon::provider provider(env, login.provider);
    const auto revoked = co_await provider.revoke(login.refresh_token);
    if (revoked && *revoked) continue;
    std::string text = "your tokens were deleted, but could not be revoked at ";
    text.append(excerpt(login.provider.issuer)).append(": ");
    text.append(revoked ? "the provider has no revocation endpoint" : revoked.error().message);
    (void)say("logout", text.append(". If they may have been copied, end your session there"), 0);
    if (!revoked) code = exit_failed;
  }
  co_return code;
}

env::awaitable<int> end_web_sessions(env::environment env, std::string base, std::string user) {
  auto request = api::post_request(base + "/-/sessions/end?user=" + percent_encode(user));
  const api::call_terms terms{.feature = "ending a user's sessions"};
  const http::client client(env);
  const auto response = co_await api::call(client, std::move(request), terms);
  if (!response) {
    co_return say("logout", with_advice_if_refused(response.error()).what, exit_failed);
  }
  (void)write_out("Any web UI sessions of " + excerpt(user, 300) +
                  " have ended. The user can still sign in again, and tokens stay valid.\n");
  co_return exit_done;
}

int run_logout_of_user(const flags& f, const credentials& admin, std::string store,
                       const std::string& user) {
  if (user.empty()) return f.wrong("user", "expected the name of a user or a token");
  if (store.empty()) store = "localhost:7650";
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  command_caller self(world.env(), admin);
  const auto base = choose_store(f, self, store);
  if (!base) return exit_error;
  return world.run(end_web_sessions(self.env(), *base, user), end_by);
}

}  // namespace

int run_logout(const std::vector<std::string>& args) {
  std::string store;
  std::string user;
  credentials admin;
  flags f("logout",
          "Ends a sign-in from `oklog login`. This command deletes the saved tokens and revokes "
          "them at the identity provider. It does not change any other token file. With -user, "
          "it ends that user's web UI sessions instead, which requires the admin permission.");
  f.add("store", store, "address of the cluster to sign out of (default: all clusters)");
  f.add("user", user,
        "end all web UI sessions of this user or token on the cluster at -store (default for "
        "-store: localhost)");
  declare(f, admin);
  if (auto code = f.parse(args)) return *code;
  if (f.given("user")) return run_logout_of_user(f, admin, store, user);
  std::vector<std::string> bases;
  for (const std::string& address : store_addresses(store)) {
    if (store.empty()) break;
    auto url = store_url(address);
    if (!url) return f.wrong("store", url.error().what);
    bases.push_back(std::move(*url));
  }
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  return world.run(sign_out(world.env(), std::move(bases)), end_by);
}

}  // namespace oklog::cmd
