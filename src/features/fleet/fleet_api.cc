#include "features/fleet/fleet_api.h"

#include <array>

#include "api/guest_query.h"
#include "api/params.h"
#include "oklog/api/call.h"
#include "oklog/api/route_list.h"
#include "oklog/document/document.h"
#include "oklog/env/task_group.h"
#include "oklog/query/terminal.h"

namespace oklog::api {
namespace {

using http::request;
using http::responder;

constexpr std::string_view agents_path = "/agents/";
constexpr duration poll_max = std::chrono::seconds(20);  // Must be below `agent_late_after`.

env::awaitable<result<>> send_fleet_json(responder& out, std::string text) {
  return out.send_json(200, std::move(text), http::json_headers::utf8_no_store);
}

// Returns the agent ID in the request's path, or an empty string if the ID is invalid.
std::string agent_in(const request& r) {
  std::string id = r.path.substr(agents_path.size());
  return document::valid_name(id) ? id : "";
}

result<duration> poll_wait(const request& r) {
  const auto text = r.param("wait");
  if (!text) return duration::zero();
  const auto wait = parse_duration(*text);
  if (!wait) return fail(errc::invalid, "'wait' must be a duration, such as 5s");
  return std::clamp(*wait, duration::zero(), poll_max);
}

// Parses the report in the body and checks that its agent ID matches the ID in the path.
result<fleet::agent_report> report_in(const request& r) {
  const std::string id = agent_in(r);
  if (id.empty()) {
    return fail(errc::invalid,
                "an agent ID must begin with a letter or digit, and may contain up to 64 letters, "
                "digits and the characters _.-");
  }
  TRY_LET(auto how, fleet::parse_agent_report(r.body));
  if (how.id != id)
    return fail(errc::invalid, "the ID in the report differs from the ID in the path");
  return how;
}

env::awaitable<result<>> handle_report(fleet_service& service, const request& r, responder& out) {
  CO_TRY_LET(const duration wait, poll_wait(r));
  CO_TRY_LET(fleet::agent_report report, report_in(r));
  std::string known(r.param("known").value_or(""));
  const auto answer = co_await service.hear(r, std::move(report), std::move(known), wait);
  if (!answer) co_return fail(errc::unavailable, answer.error().what);
  co_return co_await send_fleet_json(out, to_json(*answer));
}

env::awaitable<result<>> handle_show_fleet(fleet_service& service, env::scheduler& loop,
                                           const request& r, responder& out) {
  if (!r.who->topics.every()) co_return co_await out.send_error(403, needs_all_topics);
  const fleet_view all = co_await service.view();
  const bool brief = r.param("brief") == "1";
  const auto write = [&] { return to_json(all, brief); };
  std::string text = co_await env::offload(loop, write);
  co_return co_await send_fleet_json(out, std::move(text));
}

env::awaitable<result<>> handle_show_agent(fleet_service& service, const request& r,
                                           responder& out) {
  if (!r.who->topics.every()) co_return co_await out.send_error(403, needs_all_topics);
  const fleet_view all = co_await service.view();
  const std::string id = agent_in(r);
  for (const seen_agent& a : all.agents) {
    if (a.said.id == id) co_return co_await send_fleet_json(out, to_json(a, false) + "\n");
  }
  co_return fail(errc::not_found, "no agent with that ID has reported to any node");
}

env::awaitable<result<>> handle_reach(fleet_service& service, env::scheduler& loop,
                                      const request& r, responder& out) {
  if (!r.who->topics.every()) co_return co_await out.send_error(403, needs_all_topics);
  const std::string_view body = r.method == http::method::post ? std::string_view(r.body) : "{}";
  const auto parse = [body] { return fleet::parse_proposal(body); };
  CO_TRY_LET(fleet::proposal change, co_await env::offload(loop, parse));
  CO_TRY_LET(const auto reach, co_await service.reach(std::move(change), out.cancel_flag()));
  const auto write = [&reach] { return fleet::to_json(reach); };
  std::string text = co_await env::offload(loop, write);
  co_return co_await send_fleet_json(out, std::move(text));
}

env::awaitable<result<>> handle_forget_agent(fleet_service& service, const request& r,
                                             responder& out) {
  CO_TRY(co_await service.forget(agent_in(r)));
  co_return co_await out.send(200, "OK\n");
}

env::awaitable<result<>> handle_own_agents(const fleet_service& service, env::scheduler& loop,
                                           const request& r, responder& out) {
  const auto since = number_param<std::uint64_t>(r, "since", 0);
  if (!since) co_return bad_request("'since' must be a number");
  const heard_agents ours = service.own(*since);
  const auto write = [&ours] { return to_text(ours); };
  std::string lines = co_await env::offload(loop, write);
  out.set(node_header, format(service.node()));
  co_return co_await out.send_text(200, std::move(lines));
}

env::awaitable<result<>> handle_forget_here(fleet_service& service, const request& r,
                                            responder& out) {
  service.forget_here(std::string(r.param("id").value_or("")));
  out.set(node_header, format(service.node()));
  co_return co_await out.send(200, "OK\n");
}

constexpr std::uint64_t fleet_bytes_max = std::uint64_t{256} << 20;
constexpr std::uint64_t orders_bytes_max = std::uint64_t{64} << 20;  // Larger than all documents.
constexpr duration beyond_the_wait = std::chrono::seconds(10);

// This rule has no message of its own, so the error contains the node's message.
constexpr std::array<refusal_rule, 1> fleet_refusals{{{404, errc::not_found}}};

env::awaitable<result<std::string>> ask_about_fleet(http::client by, http::client_request what,
                                                    std::uint64_t bytes_max) {
  return call(std::move(by), std::move(what),
              {.bytes_max = bytes_max,
               .rules = fleet_refusals,
               .other_4xx = errc::invalid,
               .feature = "managed agents"});
}

std::string url_of_agent(const std::string& node, const std::string& id) {
  return node + "/agents/" + http::percent_encode(id);
}

}  // namespace

void add_fleet_routes(http::router& routes, fleet_service& service, env::scheduler& loop) {
  using http::method;
  const auto fleet = std::ref(service);
  add_route(routes, method::get, "/agents", handle_show_fleet, fleet, std::ref(loop));
  add_route(routes, method::get, "/agents/*", handle_show_agent, fleet);
  add_route(routes, method::post, "/agents/*", handle_report, fleet).body_bytes_max =
      fleet::report_bytes_max;
  add_route(routes, method::del, "/agents/*", handle_forget_agent, fleet);
  add_route(routes, method::get, "/documents/_reach", handle_reach, fleet, std::ref(loop))
      .body_bytes_max = fleet::proposal_bytes_max;
  add_route(routes, method::get, "/agents/_own", handle_own_agents, fleet, std::ref(loop));
  add_route(routes, method::post, "/agents/_forget", handle_forget_here, fleet);
}

env::awaitable<result<fleet_view>> ask_fleet(http::client by, std::string node, bool brief) {
  http::client_request what = get_request(node + (brief ? "/agents?brief=1" : "/agents"));
  CO_TRY_LET(const std::string body,
             co_await ask_about_fleet(by, std::move(what), fleet_bytes_max));
  co_return parse_fleet_view(body);
}

env::awaitable<result<seen_agent>> ask_agent(http::client by, std::string node, std::string id) {
  CO_TRY_LET(const std::string body,
             co_await ask_about_fleet(by, get_request(url_of_agent(node, id)), orders_bytes_max));
  co_return parse_seen_agent(body);
}

env::awaitable<result<>> forget_agent(http::client by, std::string node, std::string id) {
  http::client_request what;
  what.method = http::method::del;
  what.url = url_of_agent(node, id);
  CO_TRY(co_await ask_about_fleet(by, std::move(what), orders_bytes_max));
  co_return result<>{};
}

env::awaitable<result<fleet::fleet_preview>> ask_reach(http::client by, std::string node,
                                                       const fleet::proposal& change) {
  http::client_request what;
  what.method = http::method::post;
  what.url = node + "/documents/_reach";
  what.headers.push_back({"Content-Type", "application/json"});
  what.body = fleet::to_json(change);
  what.only_asks = true;
  CO_TRY_LET(const std::string body,
             co_await ask_about_fleet(by, std::move(what), fleet_bytes_max));
  co_return fleet::parse_reach(body);
}

env::awaitable<result<agent_report_response>> tell_node(http::client by, std::string node,
                                                        const fleet::agent_report& how,
                                                        std::string known, duration wait) {
  http::client_request what;
  what.method = http::method::post;
  what.url = url_of_agent(node, how.id) + "?wait=" + format_duration(wait);
  if (!known.empty()) what.url += "&known=" + http::percent_encode(known);
  what.headers.push_back({"Content-Type", "application/json"});
  what.body = fleet::to_json(how);
  what.only_asks = true;  // The request is safe to retry.
  http::client patient = by.with(peer_timeouts(wait + beyond_the_wait));
  CO_TRY_LET(const std::string body,
             co_await ask_about_fleet(patient, std::move(what), orders_bytes_max));
  co_return parse_agent_answer(body);
}

fleet_peer_client::fleet_peer_client(env::environment env)
    : client_(env, peer_timeouts(std::chrono::seconds(5))) {}

env::awaitable<result<heard_agents>> fleet_peer_client::own(std::string api, ulid of,
                                                            std::uint64_t since) {
  const std::string target = "/agents/_own?since=" + std::to_string(since);
  CO_TRY_LET(
      const std::string body,
      co_await call_node(client_, get_request(http::url_of(api, target)), of, fleet_bytes_max));
  const auto parse = [&body] { return parse_heard_agents(body); };
  co_return co_await env::offload(client_.environment().loop, parse);
}

env::awaitable<result<>> fleet_peer_client::forget(std::string api, ulid of, std::string id) {
  const std::string target = "/agents/_forget?id=" + http::percent_encode(id);
  CO_TRY(co_await call_node(client_, post_request(http::url_of(api, target)), of, fleet_bytes_max));
  co_return result<>{};
}

}  // namespace oklog::api
