#include "output/external_client.h"

#include <algorithm>
#include <array>

#include "oklog/base/ascii.h"
#include "oklog/base/base64.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/text.h"
#include "oklog/env/caller.h"
#include "oklog/env/connect.h"
#include "oklog/env/secret_file.h"
#include "oklog/env/task_group.h"
#include "oklog/env/tls.h"
#include "oklog/http/proxy_network.h"
#include "oklog/http/retry_after.h"
#include "oklog/query/terminal.h"
#include "output/kinds.h"
#include "output/rejections.h"

namespace oklog::output {
namespace {

constexpr std::uint64_t answer_bytes_max = std::uint64_t{32} << 20;
constexpr std::uint64_t secret_bytes_max = 64 << 10;
constexpr std::uint64_t authorities_bytes_max = std::uint64_t{4} << 20;
constexpr duration retry_after_max = std::chrono::minutes(1);

http::client_options external_limits() {
  http::client_options o;
  o.connect_wait = std::chrono::seconds(10);
  o.head_wait = std::chrono::minutes(1);
  o.body_gap = std::chrono::seconds(30);
  return o;
}

// The error never quotes the line, which may be a secret.
result<http::header> read_header(std::string_view line, const std::string& source) {
  const std::size_t colon = line.find(':');
  const auto control = [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; };
  const std::string_view name = line.substr(0, colon);
  const bool bad = colon == line.npos || name.empty() || name.contains(' ') ||
                   std::any_of(line.begin(), line.end(), control);
  if (bad)
    return fail(errc::invalid, source + " is not a valid header. Use the form \"Name: value\"");
  return http::header{std::string(name), std::string(trim(line.substr(colon + 1)))};
}

// Secret headers must not appear in settings, because many users can read the stored settings.
// This cannot use is_secret_name(), because stored rules with other headers must keep working.
bool is_secret_header(std::string_view name) {
  constexpr std::array<std::string_view, 6> parts{"authorization", "cookie", "key",
                                                  "token",         "secret", "password"};
  const std::string folded = fold_ascii(name);
  return std::any_of(parts.begin(), parts.end(),
                     [&](std::string_view part) { return folded.contains(part); });
}

result<http::header_list> read_headers(std::string_view text) {
  http::header_list out;
  while (!text.empty()) {
    const std::string_view line = trim(take_until(text, '\n'));
    if (line.empty()) continue;
    TRY_LET(auto h, read_header(line, "header"));
    if (is_secret_header(h.name)) {
      return fail(errc::invalid,
                  "header " + excerpt(h.name) +
                      " contains a secret, so it must be stored in a file. Put the header line in "
                      "a file and set header.file to its path, or use token.file");
    }
    out.push_back(std::move(h));
  }
  return out;
}

constexpr const char* proxy_login_hint = "check the settings proxy.user and proxy.password.file";

// The error never quotes the setting, which may contain a password.
result<env::endpoint> proxy_endpoint(const settings& how) {
  const std::string text = setting(how, "proxy");
  if (text.contains('@')) {
    return fail(errc::invalid,
                "the proxy address must not contain a password. Put the password in a file and use "
                "-set proxy.user=NAME -set proxy.password.file=FILE");
  }
  const auto url = http::parse_url(text);
  if (url && !url->tls && url->target == "/") return env::endpoint{url->host, url->port};
  return fail(errc::invalid, "proxy must be an address such as http://proxy:3128");
}

result<> check_proxy_settings(const settings& how) {
  const bool has_user = how.contains("proxy.user");
  if (has_user != how.contains("proxy.password.file") || (has_user && !how.contains("proxy"))) {
    return fail(errc::invalid,
                "proxy.user and proxy.password.file must be set together, and both require proxy");
  }
  if (!how.contains("proxy")) return {};
  TRY(proxy_endpoint(how));
  return {};
}

// The contents of the files that the settings refer to.
struct secrets {
  std::shared_ptr<const env::tls_keys> keys;  // Null if TLS is not used.
  std::optional<env::proof_header> proof;
  std::string proxy_login;  // Either empty or "USER:PASSWORD".
};

result<std::optional<env::proof_header>> read_proof(env::filesystem& fs, const settings& how) {
  const std::string password = setting(how, "password.file");
  const std::string token = setting(how, "token.file");
  const std::string whole = setting(how, "header.file");
  std::optional<env::proof_header> proof;
  if (!password.empty()) {
    TRY_LET(const std::string secret, read_setting_secret(fs, password));
    proof = {"Authorization", "Basic "};
    append_base64(proof->value, setting(how, "user") + ":" + secret);
  } else if (!token.empty()) {
    TRY_LET(const std::string secret, read_setting_secret(fs, token));
    proof = {"Authorization", "Bearer " + secret};
  } else if (!whole.empty()) {
    TRY_LET(const std::string secret, read_setting_secret(fs, whole));
    TRY_LET(const http::header h, read_header(secret, excerpt(whole)));
    proof = {h.name, h.value};
  }
  return proof;
}

// The system's CA certificates use about 1 MiB, so all clients share one copy. OpenSSL still finds
// certificates that are added to its directory later.
result<std::shared_ptr<const env::tls_keys>> machine_keys() {
  static const auto keys = env::read_tls_keys({});
  return keys;
}

result<secrets> read_secrets(env::filesystem& fs, const settings& how, bool by_tls,
                             const char* ca_setting) {
  secrets s;
  TRY_LET(s.proof, read_proof(fs, how));
  if (const std::string path = setting(how, "proxy.password.file"); !path.empty()) {
    TRY_LET(const std::string password, read_setting_secret(fs, path));
    s.proxy_login = setting(how, "proxy.user") + ":" + password;
  }
  if (!by_tls) return s;
  const std::string ca = setting(how, "ca.file");
  env::tls_texts pem;
  if (!ca.empty()) {
    auto text = env::read_given_file(fs, ca, authorities_bytes_max);
    if (!text) return invalid_key(ca_setting, text.error().what);
    pem.ca = std::move(*text);
  }
  auto keys = pem.ca.empty() ? machine_keys() : env::read_tls_keys(pem);
  if (!keys) return with_context(ca_setting, keys.error());
  s.keys = std::move(*keys);
  return s;
}

// Authenticates to external servers with the configured credentials, and never as a cluster node.
class external_caller final : public env::caller {
 public:
  external_caller(bool plain, bool proxied, const char* setting_name)
      : ca_setting(setting_name), plain_(plain), proxied_(proxied) {}

  std::optional<env::tls_start> tls(const env::address& to) override {
    if (!to.tls || !known.keys) return std::nullopt;
    return env::tls_start{known.keys, to.host, ca_setting};
  }
  std::optional<env::proof_header> prove(const env::address&, const env::stream& over,
                                         const env::outgoing_request&) override {
    // With a proxy, require TLS, because even a local proxy may forward the request unencrypted.
    const bool safe = proxied_ ? over.secure() : env::is_private(over);
    if (!known.proof || plain_ || safe) return known.proof;
    withheld = true;
    return std::nullopt;
  }

  const char* const ca_setting;
  secrets known;
  bool withheld = false;

 private:
  bool plain_;
  bool proxied_;
};

}  // namespace

struct external_client::impl {
  impl(env::environment e, settings s, const char* ca_setting,
       std::optional<http::proxy_options> fixed)
      : how(std::move(s)),
        fixed_proxy(std::move(fixed)),
        proxied(fixed_proxy || how.contains("proxy")),
        self(setting(how, "plain") == "yes", proxied, ca_setting),
        proxy(e, {}),
        env{e.clock, e.fs, proxied ? proxy : e.net, e.loop, e.random, e.log, &self, e.losses} {}

  env::awaitable<result<>> prepare(bool by_tls);
  result<> complete(http::client_request& what, bool by_tls);
  env::awaitable<result<external_response>> send_by(http::client& by, http::client_request what);

  const settings how;
  const std::optional<http::proxy_options> fixed_proxy;
  const bool proxied;
  external_caller self;
  http::proxy_network proxy;
  env::environment env;
  bool ready = false;
  // Each client keeps one connection alive and serves one request at a time.
  std::vector<http::client> idle;
};

env::awaitable<result<>> external_client::impl::prepare(bool by_tls) {
  if (ready && (self.known.keys || !by_tls)) co_return result<>();
  const auto read = [this, by_tls] { return read_secrets(env.fs, how, by_tls, self.ca_setting); };
  auto fresh = co_await env::offload(env.loop, read);
  if (!fresh) co_return fresh.error();
  auto headers = read_headers(setting(how, "header"));
  if (!headers) co_return headers.error();
  self.known = std::move(*fresh);
  self.withheld = false;
  ready = true;
  co_return result<>();
}

// Adds the configured headers, and routes the request through the proxy if there is one.
result<> external_client::impl::complete(http::client_request& what, bool by_tls) {
  TRY_LET(const http::header_list more, read_headers(setting(how, "header")));
  what.headers.push_back({"User-Agent", "oklog"});
  const std::optional<env::proof_header>& proof = self.known.proof;
  std::erase_if(what.headers, [&](const http::header& h) {
    return http::find(more, h.name) || (proof && http::same_name(proof->name, h.name));
  });
  what.headers.push_back({std::string(http::relayed_header), "1"});
  what.headers.insert(what.headers.end(), more.begin(), more.end());
  what.only_asks = true;
  if (!proxied) return {};
  auto route = fixed_proxy;
  if (!route) {
    TRY_LET(const env::endpoint at, proxy_endpoint(how));
    route = {at, self.known.proxy_login, proxy_login_hint};
  }
  // Many proxies allow CONNECT only to port 443, so plain requests do not use it.
  route->tunnels = by_tls;
  proxy.configure(*route);
  what.to_proxy = !by_tls;
  if (what.to_proxy && !route->login.empty()) {
    what.headers.push_back({"Proxy-Authorization", "Basic "});
    append_base64(what.headers.back().value, route->login);
  }
  return {};
}

env::awaitable<result<external_response>> external_client::impl::send_by(
    http::client& by, http::client_request what) {
  CO_TRY_LET(auto answer, co_await by.send(std::move(what)));
  external_response out;
  out.status = answer.status();
  out.headers = answer.headers();
  auto body = co_await answer.read_all(answer_bytes_max);
  // A truncated body is not an error, since many callers need only the status.
  if (!body && body.error().code == errc::cancelled) co_return body.error();
  if (body) out.body = std::move(*body);
  co_return out;
}

external_client::external_client(env::environment env, settings how, const char* ca_setting,
                                 std::optional<http::proxy_options> fixed_proxy)
    : impl_(std::make_unique<impl>(env, std::move(how), ca_setting, std::move(fixed_proxy))) {}
external_client::~external_client() = default;
external_client::external_client(external_client&&) noexcept = default;

const std::vector<std::string_view>& external_client::names() {
  static const std::vector<std::string_view> all{
      "ca.file",     "user",  "password.file", "token.file", "header",
      "header.file", "plain", "proxy",         "proxy.user", "proxy.password.file"};
  return all;
}

std::string external_client::content_type(const settings& how) {
  const auto headers = read_headers(setting(how, "header"));
  if (!headers) return "";
  std::string_view value = http::find(*headers, "Content-Type").value_or("");
  return fold_ascii(trim(take_until(value, ';')));
}

result<> external_client::check(const settings& how) {
  TRY(yes_or_no(how, "plain", false));
  TRY(read_headers(setting(how, "header")));
  TRY(check_proxy_settings(how));
  int proofs = 0;
  for (const char* name : {"password.file", "token.file", "header.file"}) {
    if (!setting(how, name).empty()) ++proofs;
  }
  if (proofs > 1) {
    return fail(errc::invalid, "only one of password.file, token.file and header.file can be set");
  }
  if (setting(how, "password.file").empty() != setting(how, "user").empty()) {
    return fail(errc::invalid, "user and password.file must be set together");
  }
  return {};
}

env::awaitable<result<external_response>> external_client::send(http::client_request what) {
  impl& i = *impl_;
  CO_TRY_LET(const http::url where, http::parse_url(what.url));
  CO_TRY(co_await i.prepare(where.tls));
  CO_TRY(i.complete(what, where.tls));
  if (i.idle.empty()) i.idle.emplace_back(i.env, external_limits());
  http::client by = std::move(i.idle.back());
  i.idle.pop_back();
  auto answer = co_await i.send_by(by, std::move(what));
  i.idle.push_back(std::move(by));
  const bool refused = answer && (answer->status == 401 || answer->status == 403);
  // Reread the files next time, because the password, token or CA may have changed.
  if (refused || (answer ? answer->status == 407 : answer.error().code == errc::invalid)) {
    i.ready = false;
  }
  if (refused && i.self.withheld) {
    co_return fail(
        errc::invalid,
        where.origin() +
            " requires credentials, but oklog did not send the password or token because the "
            "connection is not encrypted. Use https, or set plain=yes to allow this");
  }
  if (!answer) co_return answer.error();
  const auto pause = http::retry_after(answer->status, answer->headers, i.env.clock.now());
  if (pause) co_await i.env.loop.sleep(std::min(*pause, retry_after_max));
  co_return std::move(answer);
}

void external_client::close_idle() {
  impl_->idle.clear();
}

env::awaitable<result<std::unique_ptr<env::stream>>> external_client::connect(env::address to) {
  impl& i = *impl_;
  CO_TRY(co_await i.prepare(to.tls));
  auto made = co_await env::open_connection(i.env, to, external_limits().connect_wait);
  if (made) co_return std::move(*made);
  i.ready = false;
  co_return made.error();
}

result<std::string> read_setting_secret(env::filesystem& fs, const std::string& path) {
  auto text = env::read_secret_file(fs, path, secret_bytes_max);
  if (!text) return fail(errc::invalid, "cannot read " + excerpt(path) + ": " + text.error().what);
  std::string secret(trim(*text));
  if (secret.empty()) return fail(errc::invalid, excerpt(path) + " is empty");
  return secret;
}

std::string response_excerpt(std::string_view body) {
  std::string_view said = trim(body);
  if (said.starts_with('<')) {
    // For an HTML page, use its title.
    constexpr std::string_view title = "<title>";
    const std::size_t begin = said.find(title);
    if (begin == said.npos) return {};
    said.remove_prefix(begin + title.size());
    said = said.substr(0, said.find('<'));
  }
  return excerpt(trim(said.substr(0, said.find('\n'))), 300);
}

namespace {

struct meaning {
  errc code;
  std::string what_to_do;
};

// An http:// or https:// address denotes a webhook, so other destinations must keep their scheme.
std::string redirect_advice(std::string_view place, std::string_view to) {
  const std::string kind(place.substr(0, place.find_first_of("+:")));
  if (kind != "es" && kind != "loki" && kind != "alertmanager") return "Use that address instead";
  const bool tls = to.starts_with("https://") ||
                   (!to.starts_with("http://") && place.starts_with(kind + "+https"));
  return "Use that server instead, in an address that begins with " + kind +
         (tls ? "+https://" : "://");
}

meaning meaning_of(std::string_view place, const external_response& a) {
  if (a.status == 400 && blames_tls(a.body)) {
    return {errc::invalid,
            ": the server requires TLS or a client certificate. For TLS, use an address such as "
            "https://, es+https:// or loki+https://"};
  }
  if (a.status == 401 || a.status == 403) {
    return {errc::invalid,
            ": write access was denied. Provide credentials with write permission in user and "
            "password.file, token.file or header.file"};
  }
  if (a.status == 404) return {errc::invalid, ": the address was not found"};
  if (a.status >= 300 && a.status < 400) {
    const auto to = http::find(a.headers, "Location").value_or("another address");
    return {errc::invalid,
            ": the server redirects to " + excerpt(to) + ". " + redirect_advice(place, to)};
  }
  if (a.status == 407) {
    return {errc::invalid, std::string(": the proxy denied access, so ") + proxy_login_hint};
  }
  if (a.status == 408) return {errc::timeout, ": the request timed out"};
  if (a.status == 504) return {errc::timeout, ""};
  if (a.status == 429) return {errc::busy, ": the server is busy"};
  if (a.status >= 500) return {errc::unavailable, ""};
  return {errc::invalid, ""};
}

}  // namespace

error refusal_of(const std::string& place, const external_response& a) {
  const meaning m = meaning_of(place, a);
  const std::string said = response_excerpt(a.body);
  return fail(m.code, place + " returned HTTP status " + std::to_string(a.status) + m.what_to_do +
                          (said.empty() ? "" : ". Response: " + said));
}

bool is_transient(const error& e) {
  return e.code == errc::busy || e.code == errc::unavailable || e.code == errc::timeout ||
         e.code == errc::closed;
}

}  // namespace oklog::output
