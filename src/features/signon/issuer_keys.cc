#include "features/signon/issuer_keys.h"

#include <optional>
#include <utility>

#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/cluster/address.h"
#include "oklog/env/repeat.h"
#include "oklog/env/task_group.h"
#include "oklog/query/terminal.h"

namespace oklog::signon {
namespace {

constexpr const char* saved_keys_name = "issuer-keys.json";
constexpr std::size_t issuer_answer_bytes_max = 1 << 20;
constexpr duration fetch_pause_min = std::chrono::minutes(1);
constexpr duration fetch_pause_max = std::chrono::minutes(10);
constexpr duration fetch_patience = std::chrono::seconds(20);
constexpr duration request_patience = std::chrono::seconds(5);

}  // namespace

std::string discovery_url(std::string_view issuer) {
  return std::string(trim_right(issuer, "/")) + "/.well-known/openid-configuration";
}

result<std::string> address_of_keys(std::string_view discovery, const std::string& issuer) {
  const json said = parse_json(discovery);
  std::string url = text_in(said, "jwks_uri");
  if (url.empty()) return fail(errc::invalid, "the issuer's OpenID configuration has no jwks_uri");
  if (const std::string name = text_in(said, "issuer"); name != issuer) {
    if (name.contains("{tenantid}")) {
      return fail(errc::invalid,
                  "the issuer serves several tenants. In -oidc.issuer, replace \"common\" or "
                  "\"organizations\" with your tenant's ID");
    }
    return fail(errc::invalid, "the issuer's OpenID configuration gives its name as \"" +
                                   excerpt(name, 200) +
                                   "\". Set -oidc.issuer to exactly that value");
  }
  if (!is_safe_source(url) || !(url.starts_with("https:") || issuer.starts_with("http:"))) {
    return fail(errc::invalid, "the issuer's jwks_uri is not an https URL");
  }
  return url;
}

bool is_safe_source(std::string_view url) {
  const auto where = http::parse_url(url);
  if (!where) return false;
  const auto address = cluster::make_address(where->host, where->port);
  return where->tls || where->host == "localhost" || (address && address->is_loopback());
}

result<> check_provider_proxy(std::string_view proxy, std::string_view issuer) {
  if (proxy.empty()) return {};
  if (!proxy.starts_with("http://")) {
    return fail(errc::invalid, "expected http://[USER:PASSWORD@]HOST:PORT");
  }
  TRY_LET(const http::proxy_options parsed, http::parse_proxy(proxy));
  if (issuer.starts_with("http:") && !is_safe_source("http://" + format(parsed.at))) {
    return fail(errc::invalid, "a proxy on another machine needs an issuer that uses https://");
  }
  return {};
}

output::external_client provider_client(env::environment env, const std::string& ca_file,
                                        std::string_view proxy) {
  std::optional<http::proxy_options> route;
  if (!proxy.empty()) {
    route = http::parse_proxy(proxy).value();
    route->login_hint = "set -oidc.proxy to http://USER:PASSWORD@HOST:PORT";
  }
  return {env, {{"ca.file", ca_file}}, "-oidc.ca", std::move(route)};
}

issuer_keys::issuer_keys(env::environment env, const node::oidc_options& options,
                         std::string directory)
    : env_(env),
      issuer_(options.issuer),
      directory_(std::move(directory)),
      client_(provider_client(env, options.ca_file, options.proxy)),
      asked_(env.loop),
      fetched_(env.loop) {}

env::awaitable<void> issuer_keys::open() {
  const auto read = [this] {
    return env::read_file(env_.fs, directory_ + "/" + saved_keys_name, 2 * issuer_answer_bytes_max);
  };
  const auto text = co_await env::offload(env_.loop, read);
  if (!text) co_return;
  const json file = parse_json(*text);
  auto keys = key_set::parse(text_in(file, "jwks"));
  if (!keys) {
    env_.log.warn(
        "the saved keys of the OIDC issuer are damaged, so single sign-on will not work until they "
        "are fetched again",
        {{"file", directory_ + "/" + saved_keys_name}});
  }
  if (!keys || text_in(file, "issuer") != issuer_) co_return;
  keys_ = std::move(*keys);
  saved_ = text_in(file, "jwks");
}

env::awaitable<result<>> issuer_keys::save(std::string jwks) {
  if (jwks == saved_) co_return result<>{};
  const auto write = [this, &jwks] {
    const json file{{"issuer", issuer_}, {"jwks", jwks}};
    return env::write_file(env_.fs, directory_, saved_keys_name, json_text(file));
  };
  CO_TRY(co_await env::offload(env_.loop, write));
  saved_ = std::move(jwks);
  co_return result<>{};
}

env::awaitable<result<std::string>> issuer_keys::get(std::string url) {
  const std::string shown = excerpt(url, 200);
  http::client_request request;
  request.url = std::move(url);
  CO_TRY_LET(auto answer, co_await client_.send(std::move(request)));
  if (answer.status != 200) {
    co_return fail(errc::unavailable,
                   shown + " responded with status " + std::to_string(answer.status));
  }
  if (answer.body.size() > issuer_answer_bytes_max) {
    co_return fail(errc::invalid, shown + " sent a response larger than 1 MiB");
  }
  co_return std::move(answer.body);
}

env::awaitable<result<>> issuer_keys::fetch() {
  const std::string first = discovery_url(issuer_);
  CO_TRY_LET(const std::string discovery, co_await get(first));
  CO_TRY_LET(const std::string url, address_of_keys(discovery, issuer_));
  CO_TRY_LET(std::string jwks, co_await get(url));
  CO_TRY_LET(keys_, key_set::parse(jwks));
  CO_TRY(co_await save(std::move(jwks)));
  if (keys_.empty()) {
    co_return fail(errc::invalid,
                   "the issuer has no ES256 key and no RS256 key of at least 2,048 bits");
  }
  co_return result<>{};
}

env::awaitable<void> issuer_keys::fetch_and_rest() {
  const bool asked_for = wanted_;
  auto fetching = fetch();
  const auto done =
      co_await env::with_timeout(env_.loop, fetch_patience, "the issuer", std::move(fetching));
  client_.close_idle();
  // Do not rate-limit after a periodic fetch, or a key rotated just after it would be rejected.
  resting_ = asked_for || !done;
  fetched_.notify();
  if (!done && done.error().code == errc::cancelled) co_return;
  const std::string before = std::exchange(trouble_, "");
  if (!done) trouble_ = done.error().what;
  if (!done && trouble_ != before)
    env_.log.warn("cannot refresh the keys of the OIDC issuer", {{"err", trouble_}});
  wanted_ = !done;
  const duration rest = resting_ ? fetch_pause_min : duration::zero();
  if (resting_) co_await env_.loop.sleep(rest);
  resting_ = false;
  if (!wanted_) co_await asked_.wait_for(fetch_pause_max - rest);
}

env::awaitable<void> issuer_keys::run() {
  return env::every(env_.loop, duration::zero(), [this] { return fetch_and_rest(); });
}

env::awaitable<void> issuer_keys::refresh() {
  wanted_ = true;
  if (resting_) co_return;
  asked_.notify();
  co_await fetched_.wait_for(request_patience);
}

}  // namespace oklog::signon
