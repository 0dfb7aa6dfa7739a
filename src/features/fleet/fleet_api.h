// Defines the HTTP API between agents and nodes (docs/fleet.md). An agent reports its state to any
// node and receives its orders, which list the inputs to run. Any node can list all agents.
//
//   POST /agents/ID[?known=DIGEST&wait=5s]
//       The body is a report (features/fleet/agent_report.h), and `known` is the digest of the
//       agent's orders. The node responds when the orders change, or after `wait` (at most 20s):
//       {"node":ULID,"cluster":ID,"digest":"...",
//        "nodes":["host:port" ...],       The responding node comes first.
//        "ingesters":["host:port" ...],   The ports for durable ingestion.
//        "orders":{...}}                  Omitted if unchanged. See features/fleet/orders.h.
//       Errors 400 and 413 include a reason, and older nodes return 404. A node returns 503 if it
//       is stopping or has not synchronized since it started, and the agent must then try another.
//   GET /agents[?brief=1]
//       {"agents":[{...,                  The agent's report. `brief` omits the inputs' "sources".
//          "tags":[...],"own_tags":[...], The effective tags, and the tags given at startup.
//          "state":"ok",                  Or "stopped", "late" (silent for 30s) or "lost" (1m).
//          "heard_s":N,"node":ULID,"from":IP} ...],   The report's age, receiver and sender.
//        "missing":["a sentence" ...]}    The nodes that did not list their agents.
//   GET /agents/ID           Returns one agent in the same format, or 404.
//   DELETE /agents/ID        Removes the agent until it reports again. Returns 404 if unknown.
//   GET /documents/_reach    Lists the agents that receive each input (features/fleet/reach.h).
//   POST /documents/_reach   Previews that list for the change in the body, without saving it.
//       Error 400 includes a reason. Older nodes respond with 404 to GET and with 405 to POST.
//
// Reporting requires the `write` permission, listing requires access to all topics, and removing an
// agent requires `admin`. The inputs and tags of agents are stored as documents (document_api.h) of
// the kinds "input" and "agent". Nodes use the following routes among themselves:
//
//   GET /agents/_own?since=N
//       Lists the agents that report to this node or last reported to a node that is gone. It
//       returns only changes since N, the "at" of an earlier response. MS is an age in ms.
//         at N
//         heard ID MS NODE IP REPORT      `left` replaces `heard` if the agent has stopped.
//         forgotten ID MS
//   POST /agents/_forget?id=ID
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "features/fleet/agent_report.h"
#include "features/fleet/orders.h"
#include "features/fleet/reach.h"
#include "oklog/base/time.h"
#include "oklog/base/ulid.h"
#include "oklog/http/client.h"
#include "oklog/http/router.h"

namespace oklog::api {

enum class agent_state { ok, late, lost, stopped };
std::string_view name(agent_state s);
inline constexpr duration agent_late_after = std::chrono::seconds(30);
inline constexpr duration agent_lost_after = std::chrono::minutes(1);

struct seen_agent {
  fleet::agent_report said;
  std::vector<std::string> tags;  // The tags that are currently in effect.
  agent_state state = agent_state::ok;
  duration heard_ago{};
  std::string node;  // The node that received the agent's last report.
  std::string from;  // The agent's address, as seen by that node.
};

struct fleet_view {
  std::vector<seen_agent> agents;    // Sorted by host, then by ID.
  std::vector<std::string> missing;  // An error for each node that did not respond.
};
std::string to_json(const fleet_view& v, bool brief);
std::string to_json(const seen_agent& a, bool brief);
// Validates the response while parsing it. Error: corruption.
result<fleet_view> parse_fleet_view(std::string_view json);
result<seen_agent> parse_seen_agent(std::string_view json);

// A node's response to an agent's report.
struct agent_report_response {
  std::string node;  // The node's ID, which stays the same if two clusters merge.
  std::string cluster;
  std::vector<std::string> nodes;      // Nodes to report to: "host:port" or "https://host:port".
  std::vector<std::string> ingesters;  // Their durable ports: "host:port" or "tls://host:port".
  std::string digest;
  std::optional<fleet::orders> orders;  // Unset if the agent's orders are up to date.
};
std::string to_json(const agent_report_response& a);
result<agent_report_response> parse_agent_answer(std::string_view json);

// The agent reports that one node passes on to another. The reports are not parsed, because there
// are many and most are never read.
struct heard_agents {
  struct heard {
    std::string id;
    bool leaving = false;
    duration ago{};
    std::string node;    // The node that received the report.
    std::string from;    // The agent's address, as seen by that node.
    std::string report;  // A single line of JSON.
    friend bool operator==(const heard&, const heard&) = default;
  };
  struct forgotten {
    std::string id;
    duration ago{};
    friend bool operator==(const forgotten&, const forgotten&) = default;
  };
  std::uint64_t at = 0;
  std::vector<heard> agents;
  std::vector<forgotten> gone;
  friend bool operator==(const heard_agents&, const heard_agents&) = default;
};
std::string to_text(const heard_agents& h);
// Validates the text while parsing it. Error: corruption.
result<heard_agents> parse_heard_agents(std::string_view text);

class fleet_service {
 public:
  virtual ~fleet_service() = default;
  virtual ulid node() const = 0;
  // Handles an agent's report, which arrived in the request `by`. Errors: unavailable (this node is
  // starting, stopping or out of date), cancelled.
  virtual env::awaitable<result<agent_report_response>> hear(const http::request& by,
                                                             fleet::agent_report how,
                                                             std::string known, duration wait) = 0;
  // Returns all agents in the cluster.
  virtual env::awaitable<fleet_view> view() = 0;
  // Calls fleet::reach_of() with the current documents and all agents in the cluster.
  virtual env::awaitable<result<fleet::fleet_preview>> reach(
      fleet::proposal change, const std::atomic<bool>& cancelled) = 0;
  // Removes the agent on all nodes. Error: not_found.
  virtual env::awaitable<result<>> forget(std::string id) = 0;
  virtual heard_agents own(std::uint64_t since) const = 0;
  virtual void forget_here(const std::string& id) = 0;
};

// `service` and `loop` must outlive the router.
void add_fleet_routes(http::router& routes, fleet_service& service, env::scheduler& loop);

// CLI commands use these functions. `node` is the base URL. Errors: not_found (an older node, or no
// such agent), invalid (with the node's reason), unavailable, timeout, corruption.
env::awaitable<result<fleet_view>> ask_fleet(http::client by, std::string node, bool brief = true);
env::awaitable<result<seen_agent>> ask_agent(http::client by, std::string node, std::string id);
env::awaitable<result<>> forget_agent(http::client by, std::string node, std::string id);
env::awaitable<result<fleet::fleet_preview>> ask_reach(http::client by, std::string node,
                                                       const fleet::proposal& change);

// Sends an agent's report. `known` is the digest of the agent's current orders, or empty. Returns
// the errors listed above, including `unavailable` if the node is not ready.
env::awaitable<result<agent_report_response>> tell_node(http::client by, std::string node,
                                                        const fleet::agent_report& how,
                                                        std::string known, duration wait);

// Calls the fleet API of other nodes. Errors: conflict (a different node is at that address),
// not_found (an older node), unavailable, timeout, closed, corruption, cancelled.
class fleet_peer_client {
 public:
  explicit fleet_peer_client(env::environment env);
  // Fetches the agents of the node with ID `of` at the address `api` ("host:port").
  env::awaitable<result<heard_agents>> own(std::string api, ulid of, std::uint64_t since);
  env::awaitable<result<>> forget(std::string api, ulid of, std::string id);

 private:
  http::client client_;
};

}  // namespace oklog::api
