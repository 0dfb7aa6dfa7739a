#include "node/access/page_login.h"

#include "oklog/api/route_list.h"
#include "oklog/base/json.h"
#include "oklog/base/text.h"

namespace oklog::node {
namespace {

constexpr std::string_view plain_cookie = "oklog";
constexpr std::string_view tls_cookie = "__Host-oklog";  // Only this host can set the cookie.

// Returns true if the client was identified by the cookie of a sign-in with single sign-on.
bool has_renewable_session(const http::request& r) {
  return r.who->by == access::auth_method::sign_on && !r.header("Authorization") &&
         !r.header("X-ID-Token");
}

std::string describe(const http::request& r, bool guarded) {
  const access::principal& g = *r.who;
  ordered_json j;
  j["name"] = g.name;
  j["may"] = std::string(access::name(g.role));
  j["topics"] = g.topics.every() ? ordered_json("*") : ordered_json(g.topics.names());
  j["needs_token"] = guarded;
  if (has_renewable_session(r)) j["session"] = true;
  return j.dump() + "\n";
}

env::awaitable<result<>> say(http::responder& out, std::string text) {
  return out.send_json(200, std::move(text), http::json_headers::utf8_no_store);
}

env::awaitable<result<>> log_in(authorizer& auth, const http::request& r, http::responder& out) {
  // Clients that are admitted by address or by the `open` line do not need a session.
  // A cookie is never exchanged for another one, which would survive signing out.
  if (auth.guards() && r.who->by_token() && !has_renewable_session(r)) {
    out.set("Set-Cookie",
            leave_page_cookie(auth.begin_page(*r.who), auth.page_age(*r.who), auth.came_by_tls(r)));
  }
  return say(out, describe(r, auth.guards()));
}

env::awaitable<result<>> tell(authorizer& auth, const http::request& r, http::responder& out) {
  return say(out, describe(r, auth.guards()));
}

env::awaitable<result<>> log_out(authorizer& auth, const http::request& r, http::responder& out) {
  out.set("Set-Cookie", leave_page_cookie("", {}, auth.came_by_tls(r)));
  return out.send_text(200, "OK\n");
}

}  // namespace

void add_login_routes(http::router& routes, authorizer& auth) {
  using http::method;
  api::add_route(routes, method::post, "/-/login", log_in, std::ref(auth));
  api::add_route(routes, method::get, "/-/login", tell, std::ref(auth));
  api::add_route(routes, method::post, "/-/logout", log_out, std::ref(auth));
}

std::optional<std::string_view> page_cookie(const http::request& r) {
  std::optional<std::string_view> plain;
  for (const http::header& h : r.headers) {
    if (!http::same_name(h.name, "Cookie")) continue;
    std::string_view left = h.value;
    while (!left.empty()) {
      std::string_view value = trim_left(take_until(left, ';'), " ");
      const std::string_view name = take_until(value, '=');
      if (name == tls_cookie) return value;
      if (name == plain_cookie) plain = value;
    }
  }
  return plain;
}

std::string leave_page_cookie(std::string_view value, duration age, bool by_tls) {
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(age).count();
  std::string cookie(by_tls ? tls_cookie : plain_cookie);
  cookie.append("=").append(value);
  cookie += "; Path=/; HttpOnly; SameSite=Strict; Max-Age=";
  cookie += std::to_string(value.empty() ? 0 : seconds);
  if (by_tls) cookie += "; Secure";
  return cookie;
}

}  // namespace oklog::node
