#include "agent/own_agent.h"

#include <utility>

namespace oklog::node {

// Authenticates to the local node with a per-process secret, and to other nodes as the local node.
class own_agent::caller final : public env::caller {
 public:
  explicit caller(node_side node) : node_(std::move(node)) {}
  void set_own_lines(const env::address& at) { own_lines_ = {at.host, at.port}; }

  std::optional<env::tls_start> tls(const env::address& to) override {
    if (!to.tls) return node_.self.tls(to);
    auto keys = node_.tls();
    if (!keys) return std::nullopt;
    // If the keys identify cluster nodes, skip the host name check, because nodes are addressed by
    // IP and few certificates include an IP address.
    std::string host = keys->knows_peers() ? "" : to.host;
    return env::tls_start{std::move(keys), std::move(host)};
  }
  std::optional<env::proof_header> prove(const env::address& to, const env::stream& over,
                                         const env::outgoing_request& what) override {
    return node_.self.prove(to, over, what);
  }
  std::string token(const env::address& to, const env::stream&) override {
    return env::endpoint{to.host, to.port} == own_lines_ ? node_.secret : "";
  }

 private:
  node_side node_;
  env::endpoint own_lines_;
};

own_agent::own_agent(env::environment env, local_inputs what, node_side node,
                     metrics_registry& registry)
    : env_(env),
      config_(std::move(what.how)),
      inputs_(std::move(what.inputs)),
      by_tls_(node.by_tls),
      topics_(node.topics),
      metrics_(registry),
      running_(env.loop) {
  self_ = std::make_unique<caller>(std::move(node));
  env_.self = self_.get();
}

own_agent::~own_agent() = default;

env::awaitable<result<>> own_agent::begin(const env::address& lines, const env::address& api) {
  config_.targets.push_back(lines);
  config_.targets.back().tls = by_tls_;
  self_->set_own_lines(lines);
  // The node sends its credentials only to cluster nodes, which it recognizes by IP address.
  for (env::address& node : config_.fleet.nodes) {
    if (node.host == "localhost" && node.port == api.port) node.host = api.host;
  }
  agent_ = std::make_unique<agent>(env_, config_, metrics_);
  CO_TRY(co_await agent_->start());
  agent_->expect_topics(topics_);
  agent_->tell_holdings();
  running_.spawn(run());
  co_return result<>{};
}

env::awaitable<void> own_agent::wait_for_sources() {
  const boot_time deadline = env_.clock.boot() + std::chrono::seconds(1);
  // run() takes the inputs when it starts.
  while ((!inputs_.empty() || !agent_->has_found_sources()) && env_.clock.boot() < deadline) {
    co_await env_.loop.sleep(std::chrono::milliseconds(5));
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
  }
}

env::awaitable<void> own_agent::run() {
  (void)co_await agent_->run(std::move(inputs_));  // run() logs the outcome.
  ended_ = !stopping_;
}

env::awaitable<void> own_agent::end() {
  if (!agent_) co_return;
  stopping_ = true;
  agent_->stop();
  co_await running_.join();
  co_await agent_->end();
}

void own_agent::reload() {
  if (agent_) agent_->reload();
}

void own_agent::use_formats(const format_set& formats) {
  if (!config_.fleet.nodes.empty()) return;
  const auto custom = formats.custom();
  const result<> used = config_.formats->set_cluster_formats({custom.begin(), custom.end()});
  formats_error_ =
      used ? "" : "this node's inputs cannot use the cluster's log formats: " + used.error().what;
}

std::vector<std::string> own_agent::attention() const {
  if (!agent_) return {};
  std::vector<std::string> all = agent_->failing_sources();
  if (const std::string wait = agent_->long_wait(); !wait.empty()) {
    all.push_back("in this node's own agent, " + wait);
  }
  if (!config_.formats->file_error().empty()) all.push_back(config_.formats->file_error());
  if (!formats_error_.empty()) all.push_back(formats_error_);
  if (ended_) {
    all.push_back(
        "this node has stopped reading its machine's logs. Find the cause in the node's log, fix "
        "it, and restart the node");
  }
  return all;
}

}  // namespace oklog::node
