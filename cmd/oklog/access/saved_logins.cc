#include "cmd/oklog/access/saved_logins.h"

#include <algorithm>
#include <utility>

#include "cmd/oklog/credentials.h"
#include "features/signon/issuer_keys.h"
#include "oklog/access/token.h"
#include "oklog/base/ascii.h"
#include "oklog/base/base64.h"
#include "oklog/base/json_fields.h"
#include "oklog/base/text.h"
#include "oklog/env/secret_file.h"
#include "oklog/env/task_group.h"
#include "oklog/http/url.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr const char* logins_name = "logins.json";
constexpr std::uint64_t logins_bytes_max = std::uint64_t{4} << 20;
constexpr double token_seconds_max = 366.0 * 24 * 3600;
// A renewal sends two requests, each of which may take 10 seconds.
constexpr duration logins_lock_wait = std::chrono::seconds(30);
constexpr duration logins_lock_pause = std::chrono::milliseconds(20);

constexpr json_struct saved_login_json([](auto& f, auto& login) {
  f("addresses", login.addresses);
  f("issuer", login.provider.issuer);
  f("client_id", login.provider.client_id);
  f.optional("ca_file", login.provider.ca_file);
  f.optional("proxy", login.provider.proxy);
  f("subject", login.subject);
  f("id_token", login.id_token);
  f("refresh_token", login.refresh_token);
  f("obtained", login.obtained);
  f("lifetime_s", login.lifetime, in_whole_seconds);
});
constexpr json_struct logins_json([](auto& f, auto& all) { f("logins", all, saved_login_json); });

std::string logins_directory() {
  const std::string token = usual_token_file();
  return token.substr(0, token.rfind('/'));
}

// Returns "host:port/path/", which is a prefix of the places of all requests to this base URL.
std::string place_of_base(const std::string& base) {
  const auto url = http::parse_url(base);
  if (!url) return base;
  return format(env::endpoint{fold_ascii(url->host), url->port}) +
         std::string(trim_right(url->target, "/")) + "/";
}

bool fits_in_header(std::string_view token) {
  return access::is_signed_token(token) &&
         std::ranges::all_of(token, [](char c) { return c > ' ' && c < 0x7f; });
}

result<std::unique_ptr<env::file_lock>> try_lock_logins(env::filesystem& fs) {
  const std::string directory = logins_directory();
  if (directory.empty()) {
    return fail(errc::invalid, "there is no home directory. Set HOME or XDG_CONFIG_HOME");
  }
  TRY(fs.make_dirs(directory));
  return fs.lock(directory + "/logins.lock");
}

}  // namespace

bool saved_login::needs_renewal(wall_time now) const {
  // A node ends a request when its token expires, so the second half is left for long requests.
  // If the clock was set back, the token's age is unknown.
  return now < obtained || now >= obtained + lifetime / 2;
}

bool saved_login::covers(const env::address& to, std::string_view target) const {
  const std::string place = format(env::endpoint{fold_ascii(to.host), to.port}).append(target);
  return std::ranges::any_of(
      addresses, [&](const std::string& base) { return place.starts_with(place_of_base(base)); });
}

std::string saved_login::address_list() const {
  std::string list;
  for (const std::string& base : addresses) list.append(list.empty() ? "" : ",").append(base);
  return printable(list);
}

result<> saved_login::accept(signon::token_response tokens, wall_time now) {
  if (!fits_in_header(tokens.id_token)) {
    return fail(errc::invalid, "the provider sent no signed ID token");
  }
  std::string_view parts = tokens.id_token;
  (void)take_until(parts, '.');
  const json claims = parse_json(from_base64(take_until(parts, '.')).value_or(""));
  const double seconds = number_in(claims, "exp") - number_in(claims, "iat");
  const std::string user = text_in(claims, "sub");
  const auto wrong = [](const std::string& claim) {
    return fail(errc::invalid, "the provider sent an ID token with the wrong " + claim);
  };
  if (text_in(claims, "iss") != provider.issuer) return wrong("issuer");
  if (text_in(claims, "aud") != provider.client_id &&
      std::ranges::count(texts_in(claims, "aud"), provider.client_id) == 0) {
    return wrong("audience");
  }
  if (user.empty() || (!subject.empty() && user != subject)) return wrong("subject");
  if (seconds < 1 || !claims.contains("iat")) return wrong("validity period");
  subject = user;
  id_token = std::move(tokens.id_token);
  if (!tokens.refresh_token.empty()) refresh_token = std::move(tokens.refresh_token);
  obtained = now;
  lifetime = std::chrono::seconds(static_cast<std::int64_t>(std::min(seconds, token_seconds_max)));
  return {};
}

std::string logins_file() {
  const std::string directory = logins_directory();
  return directory.empty() ? "" : directory + "/" + logins_name;
}

bool is_same_address(const std::string& a, const std::string& b) {
  return place_of_base(a) == place_of_base(b);
}

saved_login* find_login(saved_logins& all, const std::string& base) {
  for (saved_login& login : all) {
    for (const std::string& address : login.addresses) {
      if (is_same_address(address, base)) return &login;
    }
  }
  return nullptr;
}

result<saved_logins> read_logins(env::filesystem& fs) {
  const std::string path = logins_file();
  saved_logins all;
  // This check also fails if HOME is another user's directory, as it may be after su or sudo.
  if (path.empty() || !fs.readable_by_others(path).has_value()) return all;
  const auto text = env::read_secret_file(fs, path, logins_bytes_max);
  if (!text && text.error().code == errc::not_found) return all;
  if (!text) return with_context("cannot read your sign-in", text.error());
  const auto is_valid = [](const saved_login& login) {
    return fits_in_header(login.id_token) &&
           signon::check_provider_proxy(login.provider.proxy, login.provider.issuer).has_value();
  };
  if (logins_json.read(parse_json(*text), all) && std::ranges::all_of(all, is_valid)) return all;
  return fail(errc::corruption, excerpt(path) + " is damaged. Delete it, then run `oklog login`");
}

result<> write_logins(env::filesystem& fs, const saved_logins& all) {
  if (all.empty()) return fs.remove(logins_file());
  const std::string text = json_text(logins_json.write(all), 2) + "\n";
  return env::write_file(fs, logins_directory(), logins_name, text);
}

env::awaitable<result<std::unique_ptr<env::file_lock>>> lock_logins(env::environment env) {
  const boot_time deadline = env.clock.boot() + logins_lock_wait;
  const auto attempt = [&env] { return try_lock_logins(env.fs); };
  while (true) {
    auto lock = co_await env::offload(env.loop, attempt);
    const bool busy = !lock && lock.error().code == errc::busy;
    if (!busy || env.clock.boot() >= deadline) co_return std::move(lock);
    co_await env.loop.sleep(logins_lock_pause);
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return fail(errc::cancelled, "the request was cancelled");
  }
}

env::awaitable<result<saved_login>> renew_login(env::environment env, std::string base) {
  CO_TRY_LET(const auto lock, co_await lock_logins(env));
  const auto read = [&env] { return read_logins(env.fs); };
  CO_TRY_LET(saved_logins all, co_await env::offload(env.loop, read));
  saved_login* const login = find_login(all, base);
  if (login == nullptr) co_return fail(errc::not_found, "you have signed out");
  if (!login->needs_renewal(env.clock.now())) co_return *login;
  if (login->refresh_token.empty()) {
    co_return fail(errc::not_found, "the provider does not renew it");
  }
  signon::provider provider(env, login->provider);
  auto tokens = co_await provider.renew(login->refresh_token);
  // Providers use several codes for a token that they will never accept, not only invalid_grant.
  using enum signon::oauth_failure;
  const auto kind = tokens ? other : tokens.error().kind;
  if (kind != invalid_grant && kind != access_denied && kind != other) {
    co_return fail(errc::unavailable,
                   excerpt(login->provider.issuer) + ": " + tokens.error().message);
  }
  const result<> renewed = tokens ? login->accept(std::move(*tokens), env.clock.now())
                                  : result<>(fail(errc::invalid, tokens.error().message));
  if (!renewed) login->refresh_token.clear();
  const auto write = [&env, &all] { return write_logins(env.fs, all); };
  CO_TRY(co_await env::offload(env.loop, write));
  if (!renewed) co_return fail(errc::not_found, renewed.error().what);
  co_return *login;
}

}  // namespace oklog::cmd
