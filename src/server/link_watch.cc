#include "server/link_watch.h"

#include "node/cluster/ask_members.h"
#include "node/notices.h"
#include "oklog/cluster/node_name.h"

namespace oklog::node {
namespace {

constexpr duration link_probe_interval = std::chrono::seconds(1);
constexpr duration link_probe_timeout = std::chrono::seconds(5);

}  // namespace

link_watch::link_watch(env::environment env, membership& members)
    : env_(env), members_(members), new_suspect_(env.loop) {
  members.on_failed_request([this](const ulid& id) {
    if (suspects_.insert(id).second) new_suspect_.notify();
  });
}

env::awaitable<void> link_watch::run() {
  while (true) {
    co_await probe();
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    if (suspects_.empty()) {
      co_await new_suspect_.wait();
    } else {
      co_await new_suspect_.wait_for(link_probe_interval);
    }
  }
}

// A node that is down remains a suspect, because its port may be blocked when it returns.
env::awaitable<void> link_watch::probe() {
  std::erase_if(suspects_, [this](const ulid& id) { return members_.find(id) == nullptr; });
  std::vector<cluster::member> running = members_.others(
      [this](const cluster::member& m) { return in_service(m) && suspects_.contains(m.id); });
  // Nodes of every role and version serve their status, and it contains their ID.
  member_question<std::string> request = [this](const cluster::member& m) {
    return api::ask_status(env_, format(m.data.api()));
  };
  auto probing = ask_members(env_.loop, std::move(running), link_probe_timeout, std::move(request));
  const auto responses = co_await std::move(probing);
  const bool stopped = co_await env::is_cancelled();
  if (stopped) co_return;
  failures_.clear();
  for (const auto& [peer, response] : responses) {
    if (!response) {
      failures_[peer.id] = response.error().what;
    } else if (text_in(parse_json(*response), "node") != format(peer.id)) {
      failures_[peer.id] = "a different process responds at that address";
    } else {
      suspects_.erase(peer.id);
    }
  }
}

std::vector<api::notice> link_watch::warnings() const {
  const auto name_of = [this](const ulid& id) {
    return cluster::with_node_names(format(id), members_.all());
  };
  std::vector<api::notice> all;
  for (const auto& [id, reason] : failures_) {
    const cluster::member* const peer = members_.find(id);
    if (peer == nullptr || !in_service(*peer)) continue;
    all.push_back(make_notice("peer_unreachable", {{"nodes", name_of(members_.self().id)},
                                                   {"id", format(id)},
                                                   {"node", name_of(id)},
                                                   {"api", format(peer->data.api())},
                                                   {"reason", reason}}));
  }
  return all;
}

}  // namespace oklog::node
