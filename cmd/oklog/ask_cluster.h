// Asks the members of a cluster: first one node who is there, then each of them.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/json.h"
#include "oklog/env/caller.h"
#include "oklog/env/env.h"
#include "oklog/http/url.h"

namespace oklog::cmd {

// As the node that was asked sees it.
struct seen_member {
  std::string name;       // its id
  std::string node_name;  // what people call it; empty: it is of an older version
  std::string state;      // alive, suspect, dead, left
  std::string role;       // ingest, store, ingeststore
  std::string api;        // "host:port"; or "host:port/path" for an only node behind a proxy
  std::string proxy;      // the URL of -store if it has a path; otherwise empty
  std::uint64_t factor = 1;
  bool self = false;
  bool kept_records = false;
  bool tls = false;  // its API takes TLS, too

  bool in_service() const { return state == "alive" || state == "suspect"; }
  bool has_store() const { return role != "ingest"; }
  // Over TLS, too, where the member takes it and we have a reason to: who we are sees to that.
  std::string url(std::string_view target) const { return http::url_of(api, target); }
};

// What a URL answers with status 200. Errors: unavailable, timeout, closed, corruption (no JSON).
struct json_answer {  // a result<> of JSON itself is ambiguous: JSON can be made of anything
  ordered_json json;
  bool knows_search = false;  // it has X-Oklog-Search
};
env::awaitable<result<json_answer>> get_json(env::environment env, std::string url);
// Works like get_json(), but waits long enough for a route that searches the whole cluster.
env::awaitable<result<json_answer>> get_search_json(env::environment env, std::string url);

// Posts to a URL. Error: also invalid, where it is refused: the node's own sentence.
env::awaitable<result<>> tell(env::environment env, std::string url);

// Whom to call over TLS. Members that are gone may have had the address of one that is there.
void tell_of_tls(env::caller& self, const std::vector<seen_member>& members);

// `base` is the URL of -store. Error: also corruption, where it is no list of members.
env::awaitable<result<std::vector<seen_member>>> ask_members(env::environment env,
                                                             std::string base);

struct member_answer {
  seen_member member;
  std::optional<ordered_json> said;
  std::string failure;  // where it said nothing
  bool denied = false;  // The member responded, but with 401 or 403.
  bool is_other_node = false;  // A different node responded at the member's address.
  // The member is running, but only the node in -store has reached it. `said` is still empty if the
  // token may not see other nodes' statuses.
  bool out_of_reach = false;
};

// Requests the status of each running member from the node at `base` only.
env::awaitable<std::vector<member_answer>> ask_statuses_through(env::environment env,
                                                                std::string base,
                                                                std::vector<seen_member> members);
// Requests the status of each running member at its advertised address. If that fails or is slow,
// the node at `base` supplies the status, because this machine may reach only that node.
env::awaitable<std::vector<member_answer>> ask_statuses(env::environment env, std::string base,
                                                        std::vector<seen_member> members);
// Works like ask_statuses(), for commands that go on to send requests to particular members. It
// waits for every direct request, so `out_of_reach` is reliable. Use the returned addresses.
env::awaitable<std::vector<member_answer>> contact_members(env::environment env, std::string base,
                                                           std::vector<seen_member> members);
// Returns the error message of such a command for a member that is out of reach.
std::string out_of_reach_text(const seen_member& m);

// Two members may name the same address, and then one process answers for both. Returns the node
// that gave this answer of /-/status; empty if that is the member itself, or it does not say.
std::string other_speaker(const seen_member& asked, const ordered_json& said);

// Turns such answers into failures, which name who answered.
void drop_answers_of_others(std::vector<member_answer>& answers);

}  // namespace oklog::cmd
