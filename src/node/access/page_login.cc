#include "node/access/page_login.h"

#include "oklog/api/route_list.h"
#include "oklog/base/json.h"

namespace oklog::node {
namespace {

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

void audit_session(authorizer& auth, const http::request& r, const char* kind,
                   const std::string& user, access::auth_method proof) {
  audit_event event{kind, r.path, user, std::string(access::name(proof)), auth.ip_of(r), {}};
  event.method = http::name(r.method);
  event.status = 200;
  auth.audit().note(event);
}

env::awaitable<result<>> log_in(authorizer& auth, const http::request& r, http::responder& out) {
  // Clients that are admitted by address or by the `open` line do not need a session.
  // A cookie is never exchanged for another one, which would survive signing out.
  if (auth.guards() && r.who->by_token() && !has_renewable_session(r)) {
    set_cookies(out, auth.pages().begin(r, *r.who, auth.came_by_tls(r)));
    audit_session(auth, r, "sign-in", r.who->name, r.who->by);
  }
  return say(out, describe(r, auth.guards()));
}

env::awaitable<result<>> tell(authorizer& auth, const http::request& r, http::responder& out) {
  return say(out, describe(r, auth.guards()));
}

env::awaitable<result<>> log_out(authorizer& auth, const http::request& r, http::responder& out) {
  if (const auto session = auth.pages().session_in(r)) {
    const session_identity identity{session->name, session->id, session->began};
    audit_session(auth, r, "sign-out", session->name, access::auth_method::page);
    co_await auth.sign_outs().end(r, identity);
  }
  set_cookies(out, auth.pages().remove(r, auth.came_by_tls(r)));
  co_return co_await out.send_text(200, "OK\n");
}

}  // namespace

void add_login_routes(http::router& routes, authorizer& auth) {
  using http::method;
  api::add_route(routes, method::post, "/-/login", log_in, std::ref(auth));
  api::add_route(routes, method::get, "/-/login", tell, std::ref(auth));
  api::add_route(routes, method::post, "/-/logout", log_out, std::ref(auth)).outlives_client = true;
}

bool has_renewable_session(const http::request& r) {
  return r.who->by == access::auth_method::sign_on && !r.header("Authorization") &&
         !r.header("X-ID-Token");
}

void set_cookies(http::responder& out, const std::vector<std::string>& cookies) {
  for (const std::string& cookie : cookies) out.set("Set-Cookie", cookie);
}

}  // namespace oklog::node
