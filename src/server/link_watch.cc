#include "server/link_watch.h"

#include <array>

#include "node/cluster/ask_members.h"
#include "node/notices.h"
#include "oklog/api/call.h"
#include "oklog/cluster/message.h"
#include "oklog/cluster/node_name.h"

namespace oklog::node {
namespace {

constexpr duration link_probe_interval = std::chrono::seconds(1);
constexpr duration link_probe_timeout = std::chrono::seconds(5);
// Nodes ping each other in turn, so the gaps between one node's pings grow with the cluster.
constexpr duration stray_memory = std::chrono::seconds(6);
constexpr duration stray_memory_per_node = std::chrono::seconds(2);
constexpr std::uint64_t link_probe_bytes_max = 1 << 20;
constexpr std::array<api::refusal_rule, 2> link_probe_refusals{
    {{429, errc::busy}, {503, errc::busy}}};

// Every role serves this small internal route. On a public route, a node without the keyring would
// be listed as a client that has no token.
env::awaitable<result<std::string>> send_probe(env::environment env, const cluster::member& peer) {
  const http::client client(env, api::peer_timeouts(link_probe_timeout));
  return api::call(
      client, api::get_request(http::url_of(format(peer.data.api()), "/-/drop/_own")),
      {.bytes_max = link_probe_bytes_max, .node = peer.id, .rules = link_probe_refusals});
}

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

void link_watch::note_packet(const cluster::address& from, std::string_view packet) {
  const auto is_sender = [&from](const cluster::member& m) { return m.data.gossip == from; };
  if (std::ranges::any_of(members_.all(), is_sender)) return;
  (void)cluster::for_each_message(packet, [&](const cluster::message& message) {
    const auto* const ping = std::get_if<cluster::msg::ping>(&message);
    const cluster::member* const peer = ping != nullptr ? members_.find(ping->source) : nullptr;
    if (peer == nullptr || ping->target != members_.self().id) return;
    if (peer->data.gossip.ip == from.ip) return;
    stray_gossip& stray = strays_[peer->id] = {from, env_.clock.boot(), std::nullopt};
    if (failures_.contains(peer->id)) stray.failing = peer->data.gossip;
    if (peer->state != cluster::state::alive) members_.report_failed_request(peer->id);
  });
}

// A node that is down remains a suspect, because its port may be blocked when it returns.
env::awaitable<void> link_watch::probe() {
  std::erase_if(suspects_, [this](const ulid& id) { return members_.find(id) == nullptr; });
  const duration memory =
      stray_memory + stray_memory_per_node * static_cast<int>(members_.all().size());
  std::erase_if(strays_, [&](const auto& s) { return env_.clock.boot() - s.second.last > memory; });
  std::vector<cluster::member> running = members_.others([this](const cluster::member& m) {
    const bool seems_dead = m.state == cluster::state::dead && strays_.contains(m.id);
    return (in_service(m) || seems_dead) && suspects_.contains(m.id);
  });
  member_question<std::string> request = [this](const cluster::member& m) {
    return send_probe(env_, m);
  };
  auto probing = ask_members(env_.loop, std::move(running), link_probe_timeout, std::move(request));
  const auto responses = co_await std::move(probing);
  const bool stopped = co_await env::is_cancelled();
  if (stopped) co_return;
  failures_.clear();
  for (const auto& [peer, response] : responses) {
    // A node that is starting, or is too old for the route, has still been reached.
    if (response || response.error().code == errc::busy ||
        response.error().code == errc::not_found) {
      suspects_.erase(peer.id);
      strays_.erase(peer.id);
    } else {
      failures_[peer.id] = response.error().what;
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
    if (peer == nullptr || peer->state == cluster::state::left) continue;
    api::notice link = make_notice("peer_unreachable", {{"nodes", name_of(members_.self().id)},
                                                        {"id", format(id)},
                                                        {"node", name_of(id)},
                                                        {"api", format(peer->data.api())},
                                                        {"reason", reason}});
    const auto stray = strays_.find(id);
    if (stray != strays_.end() && stray->second.failing == peer->data.gossip) {
      link.values["source"] = ip_text(stray->second.source);
      all.push_back(make_notice("address_unreachable", link.values));
      link = alias_of(all.back(), std::move(link));
    }
    if (in_service(*peer)) all.push_back(std::move(link));
  }
  return all;
}

}  // namespace oklog::node
