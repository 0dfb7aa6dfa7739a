#include "cmd/oklog/ask_cluster.h"

#include <algorithm>
#include <array>
#include <map>

#include "cmd/oklog/local_node.h"
#include "oklog/api/call.h"
#include "oklog/api/status_api.h"
#include "oklog/base/json_fields.h"
#include "oklog/env/event.h"
#include "oklog/env/task_group.h"
#include "oklog/http/client.h"
#include "oklog/query/query.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr std::uint64_t answer_bytes_max = 64 * 1024 * 1024;
constexpr std::size_t asked_at_once = 16;
constexpr duration status_wait = std::chrono::seconds(10);
constexpr duration direct_head_start = std::chrono::milliseconds(250);
constexpr std::size_t label_id_size = 10;  // The verdict shows this many characters of an ID.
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

env::awaitable<result<json_answer>> fetch_json(env::environment env, http::client_request request,
                                               bool advise, duration wait = status_wait) {
  http::client_options limits;
  limits.connect_wait = std::chrono::seconds(2);
  limits.head_wait = wait;
  limits.body_gap = std::chrono::seconds(10);
  http::client client(env, limits);
  api::call_terms terms{.unknown_route = errc::unavailable,
                        .unanswered = advise ? about_usual_node : nullptr};
  if (!advise) terms.rules = access_denials;
  CO_TRY_LET(auto answer, co_await api::open_call(client, std::move(request), terms));
  CO_TRY_LET(const std::string body, co_await answer.read_all(answer_bytes_max));
  json_answer read{parse_ordered_json(body), answer.header(search_header).has_value()};
  if (!read.json.is_object())
    co_return fail(
        errc::corruption,
        "the response is not valid JSON. Check that the address is an oklog node's API port");
  co_return std::move(read);
}

// A status without `attention` was reduced for a client that may not see warnings.
bool has_full_status(const member_answer& a) {
  return a.said && a.said->contains("attention") && other_speaker(a.member, *a.said).empty();
}

// The failure contains no advice, because the caller adds its own for a node that is down.
env::awaitable<void> ask_one(env::environment env, member_answer& into) {
  auto said = co_await fetch_json(env, api::get_request(into.member.url("/-/status")), false);
  if (said) {
    into.said = std::move(said->json);
  } else {
    into.failure = said.error().what;
    into.denied = said.error().code == errc::invalid;
  }
}

env::awaitable<void> ask_directly(env::environment env, std::vector<member_answer>& answers) {
  for (std::size_t at = 0; at < answers.size(); at += asked_at_once) {
    std::vector<env::awaitable<void>> some;
    for (std::size_t i = at; i < std::min(at + asked_at_once, answers.size()); ++i) {
      some.push_back(ask_one(env, answers[i]));
    }
    co_await env::all(env.loop, std::move(some));
  }
  drop_answers_of_others(answers);
}

env::awaitable<void> ask_and_notify(env::environment env, std::vector<member_answer>& answers,
                                    env::event& finished) {
  co_await ask_directly(env, answers);
  finished.notify();
}

std::vector<member_answer> empty_answers(const std::vector<seen_member>& members) {
  std::vector<member_answer> answers;
  for (const seen_member& m : members) {
    if (m.in_service()) answers.emplace_back().member = m;
  }
  return answers;
}

// Returns true if a verdict lists the member as down, by its name or the start of its ID.
bool is_listed_as_down(const seen_member& m, const json& verdict) {
  const json down = member_in(verdict, "down");
  return std::ranges::any_of(down, [&m](const json& label) {
    const std::string text = label.is_string() ? label.get<std::string>() : "";
    return text == m.node_name || text.starts_with(m.name.substr(0, label_id_size));
  });
}

// Fills in a member's answer from a response to /-/status?nodes=1.
void read_collected(const ordered_json& all, member_answer& a) {
  if (text_in(all, "node") == a.member.name) {
    a.said.emplace(all);
    a.said->erase("nodes");
    a.said->erase("verdict");
    return;
  }
  a.failure = "the node in -store did not report its status";
  for (const ordered_json& node : list_in(all, "nodes")) {
    if (text_in(node, "name") != a.member.name) continue;
    a.failure = text_in(node, "error");
    if (a.failure.empty()) a.said.emplace(member_in(node, "status"));
  }
  // A token that is limited to some topics gets the verdict, but not the other nodes' statuses.
  if (!all.contains("verdict") || !list_in(all, "nodes").empty()) return;
  a.out_of_reach = !is_listed_as_down(a.member, member_in(all, "verdict"));
  a.failure = a.out_of_reach ? "your token may not see its status through the node in -store"
                             : "the node in -store cannot reach it";
}

// Completes the direct answers with those that the node in -store has collected. If both requests
// failed, that node's error is preferred, because the address may mean nothing on this machine.
void merge_collected(std::vector<member_answer> collected, std::vector<member_answer>& answers) {
  for (std::size_t i = 0; i < answers.size(); ++i) {
    member_answer& a = answers[i];
    member_answer& other = collected[i];
    if (has_full_status(a) || (a.said && !other.said)) continue;
    if (other.said || other.out_of_reach) {
      a.out_of_reach = !a.said && !a.denied;
      a.is_other_node = false;
      a.said = std::move(other.said);
      if (!a.said && !a.denied) a.failure = std::move(other.failure);
    } else if (!a.is_other_node || other.failure != api::other_process_failure) {
      a = std::move(other);
    }
  }
}

// Sends requests for the only running member to `base`. With several members that would be unsafe,
// because `base` may be a load balancer, which can choose any node for each request.
void reach_through(env::environment env, const http::url& base, seen_member& only) {
  const std::string place = format(env::endpoint{base.host, base.port});
  only.api = base.target == "/" ? place : place + base.target;
  const auto at = env::parse_api_address(place, 0);
  if (at && env.self != nullptr) env.self->hear_of_tls(*at, base.tls);
}

// A URL with a path leads through a proxy.
void note_proxy(env::environment env, const std::string& base, std::vector<seen_member>& members) {
  const auto url = http::parse_url(base);
  if (!url || url->target == "/") return;
  for (seen_member& m : members) m.proxy = base;
  if (std::ranges::count_if(members, &seen_member::in_service) != 1) return;
  reach_through(env, *url, *std::ranges::find_if(members, &seen_member::in_service));
}

}  // namespace

env::awaitable<result<json_answer>> get_json(env::environment env, std::string url) {
  return fetch_json(env, api::get_request(std::move(url)), true);
}

env::awaitable<result<json_answer>> get_search_json(env::environment env, std::string url) {
  return fetch_json(env, api::get_request(std::move(url)), true, search_wait);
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

env::awaitable<std::vector<member_answer>> ask_statuses_through(env::environment env,
                                                                std::string base,
                                                                std::vector<seen_member> members) {
  http::client_request request = api::get_request(base + "/-/status?nodes=1");
  request.headers.push_back({api::fresh_statuses_header, "1"});
  const auto all = co_await fetch_json(env, std::move(request), false);
  std::vector<member_answer> answers = empty_answers(members);
  for (member_answer& a : answers) {
    if (all) {
      read_collected(all->json, a);
    } else {
      a.failure = all.error().what;
    }
  }
  co_return std::move(answers);
}

env::awaitable<std::vector<member_answer>> ask_statuses(env::environment env, std::string base,
                                                        std::vector<seen_member> members) {
  std::vector<member_answer> answers = empty_answers(members);
  if (answers.size() > 1 && !answers.front().member.proxy.empty()) {
    co_return co_await ask_statuses_through(env, std::move(base), std::move(members));
  }
  env::event finished(env.loop);
  env::task_group direct(env.loop);
  direct.spawn(ask_and_notify(env, answers, finished));
  (void)co_await finished.wait_for(direct_head_start);
  if (std::ranges::all_of(answers, has_full_status)) {
    co_await direct.join();
    co_return std::move(answers);
  }
  auto collected = co_await ask_statuses_through(env, std::move(base), std::move(members));
  if (std::ranges::all_of(collected, has_full_status)) direct.stop();
  co_await direct.join();
  merge_collected(std::move(collected), answers);
  co_return std::move(answers);
}

env::awaitable<std::vector<member_answer>> contact_members(env::environment env, std::string base,
                                                           std::vector<seen_member> members) {
  std::vector<member_answer> answers = empty_answers(members);
  co_await ask_directly(env, answers);
  if (std::ranges::all_of(answers, has_full_status)) co_return std::move(answers);
  const auto url = http::parse_url(base);
  if (url && answers.size() == 1 && answers.front().member.self) {
    answers = empty_answers(members);
    reach_through(env, *url, answers.front().member);
    co_await ask_directly(env, answers);
    co_return std::move(answers);
  }
  auto collected = co_await ask_statuses_through(env, std::move(base), std::move(members));
  merge_collected(std::move(collected), answers);
  co_return std::move(answers);
}

std::string out_of_reach_text(const seen_member& m) {
  const std::string& name = m.node_name.empty() ? m.name : m.node_name;
  return printable("this machine cannot reach node " + name + " at its advertised address " +
                   m.api +
                   ", although the node is running. This command contacts nodes directly, so run "
                   "it on one of the nodes, for example with `docker exec` or `kubectl exec`");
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
