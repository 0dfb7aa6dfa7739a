#include "agent/fleet_link.h"

#include <algorithm>

#include "oklog/base/invariant.h"
#include "oklog/base/json.h"
#include "oklog/env/repeat.h"

namespace oklog::node {

namespace {

constexpr duration tell_fleet_each = std::chrono::seconds(5);
constexpr duration look_each_second = std::chrono::seconds(1);
// The minimum time between two requests, even if every response contains a change.
constexpr duration tell_no_sooner = std::chrono::milliseconds(200);
// The report that the agent is shutting down is retried on each node in turn. The retries take two
// seconds in total if every node refuses the connection.
constexpr duration last_report_limit = std::chrono::seconds(5);
constexpr duration last_report_timeout = std::chrono::seconds(2);
constexpr int last_report_tries = 10;
constexpr std::uint16_t usual_durable_port = 7652;

std::vector<std::string> in_order(std::vector<std::string> words) {
  std::sort(words.begin(), words.end());
  return words;
}

}  // namespace

fleet_link::fleet_link(env::environment env, const fleet_options& how, surroundings around)
    : env_(env),
      how_(how),
      around_(std::move(around)),
      client_(env),
      nodes_(how.nodes, env.random),
      inputs_(env, how, around_.directory, around_.formats),
      host_(how.host),
      began_(env.clock.boot()),
      began_wall_(env.clock.now()) {}

env::awaitable<void> fleet_link::begin(env::task_group& tasks) {
  co_await inputs_.begin();
  nodes_.learn(inputs_.memory.nodes);
  tasks.spawn(ask());
  tasks.spawn(env::every(
      env_.loop, look_each_second, [this] { return tend(); }, env::first_run::after_pause));
  tasks.spawn(inputs_.reset_inputs());
}

env::awaitable<void> fleet_link::end() {
  co_await inputs_.end();
  fleet::agent_report last = report();
  last.leaving = true;
  const boot_time until = env_.clock.boot() + last_report_limit;
  // If no node receives this report, the agent is later shown as lost.
  for (int times = 0; times < last_report_tries && env_.clock.boot() < until; ++times) {
    auto telling = api::tell_node(client_, nodes_.url(), last, known_, duration{});
    const duration left = std::min(last_report_timeout, until - env_.clock.boot());
    const auto told =
        co_await env::with_timeout(env_.loop, left, "report the shutdown", std::move(telling));
    if (told) co_return;
    (void)nodes_.failed(env_.clock.boot());
    co_await env_.loop.sleep(tell_no_sooner);
  }
}

env::awaitable<void> fleet_link::adopt() {
  ++home_number_;
  rejected_.clear();
  known_.clear();
  nodes_.forget_learned();
  inputs_.memory.adopts = true;
  inputs_.memory.nodes.clear();
  inputs_.memory.ingesters.clear();
  co_await inputs_.settle();
}

std::vector<env::address> fleet_link::ingesters() const {
  std::vector<env::address> all;
  for (const std::string& text : inputs_.memory.ingesters) {
    if (const auto at = env::parse_address(text, usual_durable_port)) all.push_back(*at);
  }
  return all;
}

env::awaitable<void> fleet_link::tend() {
  // Time during which the spool accepts no lines does not count toward an input's trial.
  const duration passed = around_.has_room() ? look_each_second : duration{};
  return inputs_.pass(passed, around_.sources());
}

env::awaitable<void> fleet_link::ask() {
  while (true) {
    const boot_time at = env_.clock.boot();
    const std::uint64_t home = home_number_;
    const fleet::agent_report how = report();
    auto said = co_await api::tell_node(client_, nodes_.url(), how, known_, tell_fleet_each);
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    if (home != home_number_) continue;
    duration pause = tell_no_sooner - std::min(tell_no_sooner, env_.clock.boot() - at);
    if (said && !is_home(*said)) {
      said = fail(errc::conflict,
                  "the node belongs to another cluster, or has not joined one yet. " +
                      home_cluster::adoption_advice(around_.directory));
    }
    if (said) {
      // Let new inputs open their sources, so that the next report shows an immediate failure.
      if (said->orders) pause = tell_no_sooner;
      co_await take(std::move(*said));
    } else {
      pause = failed(said.error());
    }
    if (pause > duration{}) co_await env_.loop.sleep(pause);
  }
}

// Returns false if another cluster has taken over the node's address.
bool fleet_link::is_home(const api::agent_report_response& said) {
  const auto id = parse_ulid(said.node);
  const ulid node = id ? *id : ulid{};
  if (around_.home.recognizes(said.cluster, node)) return true;
  // A node that has just started may not have its cluster ID yet.
  if (said.cluster.empty()) return false;
  if (rejected_.note(nodes_.url(), env_.clock.boot())) {
    env_.log.error(
        "ignoring a node because it belongs to another cluster than this agent. To move the agent "
        "to that cluster, run `oklog agents adopt` on this machine",
        {{"node", nodes_.url()}, {"cluster", said.cluster}, {"before", around_.home.id()}});
  }
  return false;
}

env::awaitable<void> fleet_link::take(api::agent_report_response said) {
  if (!std::exchange(answered_, true)) {
    env_.log.info("connected to the node that manages this agent",
                  {{"node", nodes_.url()}, {"id", inputs_.memory.id}, {"cluster", said.cluster}});
  }
  error_.clear();
  known_ = said.digest;
  fleet_memory& memory = inputs_.memory;
  const auto node = parse_ulid(said.node);
  const bool home_changed = node && around_.home.learn(said.cluster, *node, {}, env_.clock.now());
  // Input versions from one cluster are meaningless in another cluster.
  if (memory.adopts) {
    memory.known = {};
    memory.tried = {};
    memory.tried.begin();
  }
  memory.adopts = false;
  memory.cluster = said.cluster;
  memory.nodes = in_order(said.nodes);
  memory.ingesters = in_order(said.ingesters);
  nodes_.answered(said.nodes, env_.clock.boot());
  if (said.orders) inputs_.follow(*said.orders);
  around_.heard(home_changed);
  co_await inputs_.settle();
}

duration fleet_link::failed(const error& why) {
  const boot_time now = env_.clock.boot();
  REACHED("an agent could not reach the node that manages it");
  error_ = nodes_.url() + ": " + why.what;
  if (const auto times = failures_.note(now)) {
    env_.log.warn(
        "cannot reach a node to get the fleet's configuration. The agent will keep its current "
        "inputs and retry",
        {{"node", nodes_.url()}, {"err", why.what}, {"times", times}});
  }
  answered_ = false;
  known_.clear();
  around_.heard(false);
  return nodes_.failed(now);
}

// The following code builds the agent's fleet report and the fleet section of /-/status.

namespace {

bool none_can_be_read(const fleet::input_report& input) {
  return !input.sources.empty() &&
         std::all_of(input.sources.begin(), input.sources.end(),
                     [](const fleet::source_report& s) { return !s.error.empty(); });
}

}  // namespace

fleet::agent_report fleet_link::report() const {
  fleet::agent_report r = around_.describe();
  r.id = inputs_.memory.id;
  r.host = host_;
  r.tags = how_.tags;
  r.cluster = around_.home.id();
  r.up = env_.clock.boot() - began_;
  r.began_ms = static_cast<std::uint64_t>(std::max<std::int64_t>(0, unix_ms(began_wall_)));
  if (r.error.empty()) r.error = inputs_.error();
  for (fleet::input_report& by_fleet : inputs_.memory.tried.report()) {
    const auto same = [&](const fleet::input_report& i) { return i.name == by_fleet.name; };
    const auto at = std::find_if(r.inputs.begin(), r.inputs.end(), same);
    if (at == r.inputs.end()) {
      r.inputs.push_back(std::move(by_fleet));
      continue;
    }
    at->version = std::move(by_fleet.version);
    at->refused_version = std::move(by_fleet.refused_version);
    at->state = std::move(by_fleet.state);
    if (!by_fleet.error.empty()) at->error = std::move(by_fleet.error);
  }
  for (fleet::input_report& i : r.inputs) {
    if (i.state == "running" && none_can_be_read(i)) i.state = "failed";
  }
  return r;
}

std::string fleet_link::status_json() const {
  ordered_json j;
  const fleet::agent_report r = report();
  j["id"] = r.id;
  j["tags"] = answered_ ? inputs_.memory.known.tags : r.tags;
  j["node"] = nodes_.url();
  j["answers"] = answered_;
  if (!error_.empty()) j["error"] = error_;
  if (!r.error.empty()) j["trouble"] = r.error;
  j["inputs"] = ordered_json::array();
  for (const fleet::input_report& i : r.inputs) {
    if (i.version.empty() && i.refused_version.empty()) continue;  // Skip local inputs.
    ordered_json one{{"name", i.name}, {"version", i.version}, {"state", i.state}};
    if (!i.refused_version.empty()) one["refused_version"] = i.refused_version;
    if (!i.error.empty()) one["error"] = i.error;
    j["inputs"].push_back(std::move(one));
  }
  return json_text(j);
}

}  // namespace oklog::node
