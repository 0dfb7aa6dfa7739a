#include "cmd/oklog/ask_cluster.h"

#include <algorithm>
#include <array>
#include <map>

#include "cmd/oklog/local_node.h"
#include "oklog/api/call.h"
#include "oklog/base/json_fields.h"
#include "oklog/env/task_group.h"
#include "oklog/http/client.h"
#include "oklog/query/query.h"

namespace oklog::cmd {
namespace {

constexpr std::uint64_t answer_bytes_max = 64 * 1024 * 1024;
constexpr std::size_t asked_at_once = 16;
constexpr duration status_wait = std::chrono::seconds(10);
// A node may wait 30 seconds for another node before it returns a partial result.
constexpr duration search_wait = std::chrono::minutes(1);

constexpr json_struct seen_member_json([](auto& f, auto& m) {
  f("name", m.name);
  f("node_name", m.node_name);
  f("state", m.state);
  f("role", m.role);
  f("api", m.api);
  f("self", m.self);
  f("kept_records", m.kept_records);
  f("tls", m.tls);
  f("replication_factor", m.factor);
});

constexpr std::array<api::refusal_rule, 2> access_denials{
    {{401, errc::invalid}, {403, errc::invalid}}};

env::awaitable<result<json_answer>> fetch_json(env::environment env, std::string url, bool advise,
                                               duration wait = status_wait) {
  http::client_options limits;
  limits.connect_wait = std::chrono::seconds(2);
  limits.head_wait = wait;
  limits.body_gap = std::chrono::seconds(10);
  http::client client(env, limits);
  api::call_terms terms{.unknown_route = errc::unavailable,
                        .unanswered = advise ? about_usual_node : nullptr};
  if (!advise) terms.rules = access_denials;
  CO_TRY_LET(auto answer, co_await api::open_call(client, api::get_request(url), terms));
  CO_TRY_LET(const std::string body, co_await answer.read_all(answer_bytes_max));
  json_answer read{parse_ordered_json(body), answer.header(search_header).has_value()};
  if (!read.json.is_object())
    co_return fail(
        errc::corruption,
        "the response is not valid JSON. Check that the address is an oklog node's API port");
  co_return std::move(read);
}

// The failure contains no advice, because the caller adds its own for a node that is down.
env::awaitable<void> ask_one(env::environment env, member_answer& into, std::string target) {
  auto said = co_await fetch_json(env, into.member.url(target), false);
  if (said) {
    into.said = std::move(said->json);
  } else {
    into.failure = said.error().what;
    into.denied = said.error().code == errc::invalid;
  }
}

// A URL with a path leads through a proxy, which may choose any node for each request. Requests
// for a particular member can therefore use it only if there is no other member.
void note_proxy(env::environment env, const std::string& base, std::vector<seen_member>& members) {
  const auto url = http::parse_url(base);
  if (!url || url->target == "/") return;
  for (seen_member& m : members) m.proxy = base;
  if (std::ranges::count_if(members, &seen_member::in_service) != 1) return;
  const std::string place = format(env::endpoint{url->host, url->port});
  std::ranges::find_if(members, &seen_member::in_service)->api = place + url->target;
  const auto at = env::parse_api_address(place, 0);
  if (at && env.self != nullptr) env.self->hear_of_tls(*at, url->tls);
}

// Fills in `answers` from the statuses that the node behind the proxy collects.
env::awaitable<void> ask_statuses_by_proxy(env::environment env,
                                           std::vector<member_answer>& answers) {
  const auto all = co_await get_json(env, answers.front().member.proxy + "/-/status?nodes=1");
  for (member_answer& a : answers) {
    a.failure = all ? "the node behind the proxy did not report its status" : all.error().what;
    if (!all) continue;
    for (const ordered_json& node : list_in(all->json, "nodes")) {
      if (text_in(node, "name") != a.member.name) continue;
      a.failure = text_in(node, "error");
      if (a.failure.empty()) a.said.emplace(member_in(node, "status"));
    }
  }
}

}  // namespace

env::awaitable<result<json_answer>> get_json(env::environment env, std::string url) {
  return fetch_json(env, std::move(url), true);
}

env::awaitable<result<json_answer>> get_search_json(env::environment env, std::string url) {
  return fetch_json(env, std::move(url), true, search_wait);
}

env::awaitable<result<>> tell(env::environment env, std::string url) {
  http::client client(env);
  CO_TRY_LET(auto answer, co_await client.post(std::move(url), ""));
  if (answer.status() == 200) co_return result<>{};
  const api::refusal why = co_await api::read_refusal(env, answer);
  co_return fail(errc::invalid, why.sentence);
}

void tell_of_tls(env::caller& self, const std::vector<seen_member>& members) {
  std::map<std::string, bool> takes_tls;
  for (const seen_member& m : members) {
    if (m.in_service()) takes_tls[m.api] |= m.tls;
  }
  for (const auto& [api, takes] : takes_tls) {
    if (const auto at = env::parse_api_address(api, 0)) self.hear_of_tls(*at, takes);
  }
}

env::awaitable<result<std::vector<seen_member>>> ask_members(env::environment env,
                                                             std::string base) {
  CO_TRY_LET(const json_answer state, co_await get_json(env, base + "/-/cluster"));
  const json members = member_in(state.json, "members");
  if (!members.is_array())
    co_return fail(errc::corruption,
                   "the response does not list the cluster's nodes. Check that the address is an "
                   "oklog node's API port");
  std::vector<seen_member> all;
  for (const json& m : members) {
    if (m.is_object()) (void)seen_member_json.read(m, all.emplace_back());
  }
  if (env.self != nullptr) tell_of_tls(*env.self, all);
  note_proxy(env, base, all);
  co_return std::move(all);
}

env::awaitable<std::vector<member_answer>> ask_all(env::environment env,
                                                   std::vector<seen_member> members,
                                                   std::string target) {
  std::vector<member_answer> answers;
  for (seen_member& m : members) {
    if (!m.in_service()) continue;
    answers.emplace_back();
    answers.back().member = std::move(m);
  }
  if (answers.size() > 1 && !answers.front().member.proxy.empty() && target == "/-/status") {
    co_await ask_statuses_by_proxy(env, answers);
    co_return std::move(answers);
  }
  for (std::size_t at = 0; at < answers.size(); at += asked_at_once) {
    std::vector<env::awaitable<void>> some;
    for (std::size_t i = at; i < std::min(at + asked_at_once, answers.size()); ++i) {
      some.push_back(ask_one(env, answers[i], target));
    }
    co_await env::all(env.loop, std::move(some));
  }
  co_return std::move(answers);
}

env::awaitable<void> complete_statuses(env::environment env, std::string base,
                                       std::vector<member_answer>& answers) {
  const auto all = co_await get_json(env, base + "/-/status?nodes=1");
  if (!all) co_return;
  for (member_answer& a : answers) {
    // A status without `attention` was reduced for a client that may not see warnings.
    if (a.said ? a.said->contains("attention") : !a.denied) continue;
    if (!all->json.contains("nodes") && text_in(all->json, "node") == a.member.name) {
      a.said.emplace(all->json);
      a.said->erase("verdict");
    }
    for (const ordered_json& node : list_in(all->json, "nodes")) {
      if (text_in(node, "name") != a.member.name) continue;
      if (text_in(node, "error").empty()) {
        a.said.emplace(member_in(node, "status"));
      } else if (!a.said && a.failure.empty()) {  // The command has not contacted this node itself.
        a.failure = text_in(node, "error");
        a.denied = false;
      }
    }
  }
}

std::string other_speaker(const seen_member& asked, const ordered_json& said) {
  const std::string name = text_in(said, "node");
  return name == asked.name ? "" : name;
}

void drop_answers_of_others(std::vector<member_answer>& answers) {
  for (member_answer& a : answers) {
    if (!a.said) continue;
    const std::string other = other_speaker(a.member, *a.said);
    if (other.empty()) continue;
    a.said.reset();
    a.is_other_node = true;
    a.failure = "another node, " + other + ", is responding at this node's address " +
                a.member.api +
                ". Restart one of the two nodes with different ports or a different "
                "-cluster.advertise-addr";
  }
}

}  // namespace oklog::cmd
