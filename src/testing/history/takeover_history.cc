#include "testing/history/takeover_history.h"

#include <algorithm>
#include <list>
#include <set>

#include "oklog/api/call.h"
#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/http/server.h"
#include "testing/history/fleet.h"
#include "testing/history/violation_watch.h"

namespace oklog::history {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t takeover_addresses = 9;
constexpr duration takeover_patience = 2min;
constexpr const char* takeover_keyring = "/etc/oklog/keyring";

struct container_process {
  std::unique_ptr<node::process> process;
  std::optional<int> exit_code;
};

// A node whose volume outlives its address. Its name resolves only while it runs.
struct node_container {
  std::string name;
  std::vector<std::string> peers;
  std::map<std::string, std::string> volume = {};
  sim::host* host = nullptr;
  std::shared_ptr<container_process> running = nullptr;
};

// A cluster or a single node. Its lines, its rules and its nodes' names all begin with `name`.
struct deployment {
  std::string name;
  bool has_keyring = false;
  std::vector<node_container> nodes = {};
  std::set<std::string> acknowledged = {};
  unsigned rules_saved = 0;
  unsigned rules_planned = 1;
  bool has_lost_disk = false;

  std::string rule_name(unsigned number) const { return name + "rule" + std::to_string(number); }
};

std::string deployment_name(unsigned number) {
  return "team" + std::to_string(number) + "-";
}

env::awaitable<void> run_container(std::shared_ptr<container_process> running) {
  running->exit_code = co_await running->process->run();
}

class takeover_history {
 public:
  takeover_history(const plan& p, bool print_logs)
      : plan_(p), world_(p.seed), client_(world_, p), random_(p.seed ^ 0x74616b65) {
    world_.print_logs(print_logs);
    for (std::size_t i = 0; i < takeover_addresses; ++i) {
      free_.push_back(&world_.add_host("address" + std::to_string(i)));
      free_.back()->kill();
    }
    const auto handler = [this](const http::request& r, http::responder& out) {
      check_text(r.path.substr(1), r.body, "its output");
      ++out_.given;
      return out.send(200, "");
    };
    routes_.add(http::route(http::method::post, "/*", http::scope::open, handler));
    hook_tasks_.spawn(serve_hook());
  }
  ~takeover_history() {
    while (!deployments_.empty()) remove(deployments_.back());
    hook_tasks_.stop();
    world_.run_until([this] { return processes_.size() + hook_tasks_.size() == 0; }, 5min);
  }

  outcome run();

 private:
  bool well() const { return out_.failure.empty(); }
  void wrong(const std::string& failure) {
    if (!well()) return;
    out_.failure = "K83: " + failure + " (episode: " + episode_ + ")";
    out_.failed_at = world_.elapsed();
  }
  duration random_time(duration longest) {
    return duration(random_.below(static_cast<std::uint64_t>(longest.count())));
  }
  reply ask(const node_container& node, http::client_request request) {
    request.url = "http://" + node.host->ip() + ":7650" + request.url;
    return world_.run(client_.ask(std::move(request), 20s));
  }
  std::string get(const node_container& node, const std::string& target) {
    return ask(node, api::get_request(target)).body;
  }

  deployment& add(std::size_t size);
  void remove(deployment& d);
  // Prefers the address that was freed last, unless `address` is given.
  void start(deployment& d, node_container& node, sim::host* address = nullptr);
  void start_all(deployment& d);
  void stop(node_container& node, bool cleanly);

  env::awaitable<void> serve_hook();
  void use(deployment& d, const node_container& node);
  // Fails if `text` names a deployment other than `owner`.
  void check_text(const std::string& owner, std::string_view text, const std::string& place);
  void check_separation(const deployment& d, const node_container& node);
  std::string find_shortfall(const deployment& d, const node_container& node);
  void work_for(duration time);
  void settle();

  void lose_address_to_newcomer();
  void exchange_addresses();
  void recreate_everything();
  void lose_disk();

  const plan& plan_;
  outcome out_;
  sim::world world_;
  fleet client_;  // This has no nodes, and only sends requests.
  prng random_;
  env::task_group processes_{world_.loop()};
  sim::host& hook_ = world_.add_host("hook");  // This is the destination of all outputs.
  metrics_registry registry_;
  http::server_metrics metrics_{registry_};
  http::server_limits limits_;
  http::router routes_;
  env::task_group hook_tasks_{world_.loop()};
  std::vector<sim::host*> free_;
  std::list<deployment> deployments_;  // The first two are permanent clusters.
  unsigned names_used_ = 0;
  std::string episode_ = "start";
};

// Either every node names all the others, or only the first node is named.
deployment& takeover_history::add(std::size_t size) {
  deployment& d = deployments_.emplace_back();
  d.name = deployment_name(++names_used_);
  d.has_keyring = names_used_ == 2 && random_.chance(1, 2);
  const bool names_all = size > 1 && random_.chance(1, 2);
  for (std::size_t i = 0; i < size; ++i) {
    node_container& node = d.nodes.emplace_back(node_container{d.name + std::to_string(i), {}});
    const std::size_t peers = names_all ? size : std::min<std::size_t>(i, 1);
    for (std::size_t p = 0; p < peers; ++p) node.peers.push_back(d.name + std::to_string(p));
  }
  return d;
}

void takeover_history::remove(deployment& d) {
  for (node_container& node : d.nodes) stop(node, false);
  deployments_.remove_if([&d](const deployment& other) { return &other == &d; });
}

void takeover_history::start(deployment& d, node_container& node, sim::host* address) {
  node.host = address != nullptr ? address : free_.back();
  std::erase(free_, node.host);
  node.host->lose_disk();
  node.host->start();
  for (const auto& [path, bytes] : node.volume) node.host->disk().plant_file(path, bytes);
  node::config config = plan_.settings;
  config.ingest = config.store = true;
  config.in.machine = node.name;
  if (d.has_keyring) {
    config.gossip.keyring = takeover_keyring;
    node.host->disk().plant_file(takeover_keyring, std::string(43, 'A') + "=\n");
  }
  for (const std::string& peer : node.peers) {
    config.gossip.peers.push_back({peer, 7659, env::lookup_kind::system});
  }
  world_.net().names().addresses[node.name] = {node.host->ip()};
  node.running = std::make_shared<container_process>();
  node.running->process = std::make_unique<node::process>(node.host->env(), config);
  processes_.spawn(run_container(node.running));
  const auto is_ready = [&node] { return node.running->process->ready(); };
  if (!world_.run_until(is_ready, takeover_patience)) wrong(node.name + " does not start");
}

void takeover_history::start_all(deployment& d) {
  for (node_container& node : d.nodes) start(d, node);
}

void takeover_history::stop(node_container& node, bool cleanly) {
  if (!node.running) return;
  const auto has_ended = [&node] { return node.running->exit_code.has_value(); };
  if (!cleanly) node.host->kill();
  node.running->process->stop();
  if (cleanly) {
    world_.run_until(has_ended, takeover_patience);
    node.host->kill();
  }
  node.volume.clear();
  for (const std::string& path : node.host->stored().files()) {
    if (path != takeover_keyring) node.volume[path] = *node.host->stored().contents(path);
  }
  world_.net().names().addresses.erase(node.name);
  free_.push_back(std::exchange(node.host, nullptr));
  node.running = nullptr;
  world_.run_for(100ms);  // A peer that has just resolved the name may still connect to it.
}

env::awaitable<void> takeover_history::serve_hook() {
  auto listener = hook_.env().net.listen({"0.0.0.0", 80});
  ASSERT(listener.has_value(), "the webhook has a port");
  http::server server(hook_.env(), **listener, routes_, limits_, metrics_);
  co_await server.run();
}

// Sends a line, and saves the deployment's next rule if there is one.
void takeover_history::use(deployment& d, const node_container& node) {
  const std::string line = d.name + "line-" + std::to_string(++out_.lines_sent) + ".";
  const bool is_replicated = random_.chance(1, 4);
  const std::string target = is_replicated ? "/ingest/lines?ack=replicated" : "/ingest/lines";
  if (ask(node, api::post_request(target, line + "\n")).status / 100 == 2) {
    ++out_.lines_kept;
    d.acknowledged.insert(line);
  }
  if (d.rules_saved == d.rules_planned) return;
  const json rule{
      {"question", "q=line"}, {"from", "1970-01-01T00:00:00Z"}, {"to", "http://hook/" + d.name}};
  const std::string path = "/documents/transfer/" + d.rule_name(d.rules_saved);
  auto request = api::post_request(path, rule.dump());
  request.method = http::method::put;
  request.headers.push_back({"If-None-Match", "*"});
  const unsigned status = ask(node, std::move(request)).status;
  if (status == 200 || status == 412) ++d.rules_saved;
}

void takeover_history::check_text(const std::string& owner, std::string_view text,
                                  const std::string& place) {
  for (unsigned number = 1; number <= names_used_; ++number) {
    const std::string name = deployment_name(number);
    if (name != owner && text.find(name) != text.npos) {
      wrong("the deployment " + owner + " has something from " + name + " in " + place);
    }
  }
}

void takeover_history::check_separation(const deployment& d, const node_container& node) {
  for (const char* target : {"/-/cluster", "/documents/transfer", "/store/query?from=24h"}) {
    check_text(d.name, get(node, target), target);
  }
  sim::disk& disk = node.host->disk();
  for (const std::string& path : disk.files()) {
    check_text(d.name, path + disk.contents(path).value_or(""), path);
  }
  if (get(node, "/-/status").find("foreign_node_refused") != std::string::npos) {
    wrong(node.name + " reports a stranger as a problem, although every -peer is correct");
  }
}

// Returns an empty string if the node has all the nodes, lines and rules of its deployment.
std::string takeover_history::find_shortfall(const deployment& d, const node_container& node) {
  const json cluster = parse_json(get(node, "/-/cluster"));
  const auto is_alive = [](const json& member) { return text_in(member, "state") == "alive"; };
  if (std::ranges::count_if(list_in(cluster, "members"), is_alive) != std::ssize(d.nodes)) {
    return "its peers";
  }
  const std::string rules = get(node, "/documents/transfer");
  for (unsigned i = 0; i < d.rules_planned; ++i) {
    if (rules.find(d.rule_name(i)) == std::string::npos) return d.rule_name(i);
  }
  const std::string lines = get(node, "/store/query?from=24h");
  for (const std::string& line : d.acknowledged) {
    if (lines.find(line) == std::string::npos) return line;
  }
  return {};
}

void takeover_history::work_for(duration time) {
  const duration end = world_.elapsed() + time;
  do {
    for (deployment& d : deployments_) {
      const node_container& node = d.nodes[random_.below(d.nodes.size())];
      if (!node.running) continue;
      use(d, node);
      check_separation(d, node);
    }
    world_.run_for(random_time(2s));
  } while (well() && world_.elapsed() < end);
}

void takeover_history::settle() {
  const duration end = world_.elapsed() + takeover_patience;
  for (std::string problem = "?"; well() && !problem.empty();) {
    work_for(5s);
    problem.clear();
    for (const deployment& d : deployments_) {
      for (const node_container& node : d.nodes) {
        check_separation(d, node);
        const std::string missing = find_shortfall(d, node);
        if (!missing.empty()) problem = node.name + " does not find " + missing;
      }
    }
    if (!problem.empty() && world_.elapsed() > end) wrong(problem);
  }
  while (deployments_.size() > 2) remove(deployments_.back());
}

void takeover_history::lose_address_to_newcomer() {
  episode_ = "a newcomer takes a node's address";
  deployment& d = *std::next(deployments_.begin(), random_.chance(1, 2) ? 1 : 0);
  node_container& node = d.nodes[random_.below(d.nodes.size())];
  stop(node, random_.chance(1, 4));
  // In half of the cases, the other nodes still believe that their peer is at that address.
  if (random_.chance(1, 2)) world_.run_for(random_time(20s));
  start_all(add(1 + random_.below(2)));
  ++d.rules_planned;
  ++out_.tallies["addresses that a newcomer took over"];
  work_for(5s + random_time(40s));
  start(d, node);
}

void takeover_history::exchange_addresses() {
  episode_ = "nodes of two clusters exchange their addresses";
  deployment& first = deployments_.front();
  deployment& second = *std::next(deployments_.begin());
  node_container& one = first.nodes[random_.below(first.nodes.size())];
  node_container& other = second.nodes[random_.below(second.nodes.size())];
  stop(one, false);
  stop(other, false);
  start(first, one);
  start(second, other);
  out_.tallies["addresses that two clusters exchanged"] += 2;
}

void takeover_history::recreate_everything() {
  episode_ = "all nodes return at other addresses";
  for (deployment& d : deployments_) {
    const bool cleanly = random_.chance(1, 2);
    for (node_container& node : d.nodes) stop(node, cleanly);
  }
  std::vector<sim::host*> former(free_.end() - 5, free_.end());
  random_.shuffle(former);
  std::ranges::copy(former, free_.end() - 5);
  const std::vector<deployment*> clusters{&deployments_.front(), &deployments_.back()};
  start_all(add(1));
  start_all(add(1 + random_.below(2)));
  out_.tallies["addresses that a newcomer took over"] += 2;
  work_for(random_time(5s));
  random_.shuffle(free_);
  for (deployment* d : clusters) start_all(*d);
}

// The node has no -peer afterwards, so if no other node names it, only its name identifies it.
void takeover_history::lose_disk() {
  episode_ = "a node returns without its disk";
  deployment& d = deployments_.front();
  if (std::exchange(d.has_lost_disk, true)) return;
  world_.run_for(15s);  // The stores replicate the queued lines in this time.
  node_container& node = d.nodes[random_.below(d.nodes.size())];
  sim::host* const address = node.host;
  stop(node, false);
  const std::vector<std::string> peers = std::exchange(node.peers, {});
  node.volume.clear();
  const bool others_restart = random_.chance(1, 2);
  std::vector<std::pair<node_container*, sim::host*>> others;
  for (node_container& other : d.nodes) {
    if (!others_restart || &other == &node) continue;
    others.emplace_back(&other, other.host);
    stop(other, false);
  }
  start(d, node, address);
  for (const auto& [other, its_address] : others) start(d, *other, its_address);
  node.peers = peers;
  ++out_.tallies["addresses at which a node returned without its disk"];
}

outcome takeover_history::run() {
  const violation_watch violations(plan_.seed, [this](const std::string& text) { wrong(text); });
  start_all(add(3));
  start_all(add(2));
  work_for(20s);
  std::vector<void (takeover_history::*)()> episodes{
      &takeover_history::lose_address_to_newcomer, &takeover_history::lose_address_to_newcomer,
      &takeover_history::exchange_addresses, &takeover_history::recreate_everything,
      &takeover_history::lose_disk};
  random_.shuffle(episodes);
  settle();
  for (const auto episode : episodes) {
    if (!well()) break;
    (this->*episode)();
    settle();
  }
  out_.hash = world_.trace_hash();
  out_.events = world_.events();
  out_.simulated = world_.elapsed();
  return out_;
}

}  // namespace

outcome run_takeover_history(const plan& p, bool print_logs) {
  return takeover_history(p, print_logs).run();
}

}  // namespace oklog::history
