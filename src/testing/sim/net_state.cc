#include "testing/sim/net_state.h"

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "oklog/base/assert.h"
#include "oklog/env/task_group.h"

namespace oklog::sim {

// So long a connection bears silence (keepalive: a minute, then six probes, ten
// seconds apart).
constexpr duration silence_max = std::chrono::minutes(2);
// What was lost on the way is sent again up to so much later.
constexpr duration retransmit_max = std::chrono::milliseconds(200);

std::size_t net_state::index_of(const std::string& name) const {
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    if (hosts[i].name == name) return i;
  }
  assert_failed(__FILE__, __LINE__, "the host is known", name);
}

bool net_state::reaches(std::size_t from, std::size_t to) {
  return hosts[from].power && hosts[to].power && !link(from, to).blocked;
}

duration net_state::draw_latency(std::size_t from, std::size_t to) {
  if (from == to) return std::chrono::microseconds(20);
  const auto own = link(from, to).latency;
  const auto [low, high] = own.value_or(std::pair(latency_min, latency_max));
  const auto spread = static_cast<std::uint64_t>((high - low).count());
  return low + duration(random.below(spread + 1));
}

std::optional<std::size_t> net_state::host_of(const std::string& ip, std::size_t from) const {
  if (ip.starts_with("127.") || ip == "::1") return from;
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    if (std::ranges::find(hosts[i].ips, ip) != hosts[i].ips.end()) return i;
  }
  return std::nullopt;
}

std::shared_ptr<listening> net_state::listener_at(std::size_t host, const env::endpoint& e) const {
  const auto& all = hosts[host].listeners;
  const bool v6 = e.ip.find(':') != std::string::npos;
  const env::endpoint same_family{v6 ? "::" : "0.0.0.0", e.port};
  const env::endpoint both_families{"::", e.port};
  for (const auto& where : {e, same_family, both_families}) {
    if (const auto it = all.find(where); it != all.end()) return it->second;
  }
  return nullptr;
}

std::uint16_t net_state::free_port(std::size_t host) {
  net_host& h = hosts[host];
  if (h.next_port == 65535) h.next_port = 40000;
  return h.next_port++;
}

std::vector<std::shared_ptr<connection>> net_state::live() const {
  std::vector<std::shared_ptr<connection>> out;
  for (const auto& [id, c] : connections) {
    if (auto held = c->weak_from_this().lock()) out.push_back(std::move(held));
  }
  return out;
}

void net_state::block(std::size_t from, std::size_t to) {
  auto& l = link(from, to);
  if (l.blocked) return;
  l.blocked = true;
  const std::uint64_t number = ++l.block_number;
  time.after(silence_max, [this, from, to, number] {
    const auto& now = link(from, to);
    if (!now.blocked || now.block_number != number) return;
    for (const auto& c : live()) {
      if (!c->is_between(from, to)) continue;
      for (const unsigned i : {0u, 1u}) c->fail_end(i, fail(errc::timeout, "connection timed out"));
    }
  });
}

void net_state::unblock(std::size_t from, std::size_t to) {
  auto& l = link(from, to);
  if (!l.blocked) return;
  l.blocked = false;
  for (const auto& c : live()) {
    if (!c->is_between(from, to)) continue;
    const duration wait(random.below(static_cast<std::uint64_t>(retransmit_max.count())));
    time.after(wait, [weak = std::weak_ptr(c)] {
      const auto held = weak.lock();
      if (!held) return;
      held->pump(0);
      held->pump(1);
    });
  }
}

void net_state::end_process(std::size_t host) {
  for (const auto& [where, l] : hosts[host].listeners) {
    l->closed = true;
    l->changed.cancel();
  }
  hosts[host].listeners.clear();
  for (const auto& [where, p] : hosts[host].ports) {
    p->closed = true;
    p->changed.cancel();
  }
  hosts[host].ports.clear();
  for (const auto& c : live()) {
    for (const unsigned i : {0u, 1u}) {
      if (c->ends[i].host == host) c->close(i, c->ends[i].resets);
    }
  }
}

void net_state::power_off(std::size_t host) {
  hosts[host].power = false;
  for (const auto& c : live()) {
    for (const unsigned i : {0u, 1u}) {
      if (c->ends[i].host != host) continue;
      c->vanish(i);
      time.after(silence_max, [weak = std::weak_ptr(c), i] {
        if (const auto held = weak.lock()) {
          held->fail_end(1 - i, fail(errc::timeout, "connection timed out"));
        }
      });
    }
  }
  end_process(host);
}

void net_state::power_on(std::size_t host) {
  hosts[host].power = true;
  for (const auto& c : live()) {
    for (const unsigned i : {0u, 1u}) {
      if (c->ends[i].host == host && c->ends[i].vanished) c->send_reset(i);
    }
  }
}

// Datagrams between simulated hosts: what may happen to one on its way, and the ports.

namespace asio = boost::asio;

namespace {

// What the kernel counts for a small datagram.
constexpr std::size_t room_of_one = 1024;

using net_ptr = std::shared_ptr<net_state>;
using port_ptr = std::shared_ptr<datagram_port>;

bool is_v6(const std::string& ip) {
  return ip.find(':') != std::string::npos;
}

bool is_path(const std::string& ip) {
  return ip.starts_with('/');
}

// Who takes what comes for `target`: the port of this address, else of every one of its family,
// else of every address.
port_ptr port_at(const net_host& host, const env::endpoint& target) {
  env::endpoint own_family{is_v6(target.ip) ? "::" : "0.0.0.0", target.port};
  env::endpoint every{"::", target.port};
  for (const auto& where : {target, own_family, every}) {
    if (const auto it = host.ports.find(where); it != host.ports.end()) return it->second;
  }
  return nullptr;
}

void arrive(net_state& net, std::size_t from, std::size_t to, const env::endpoint& target,
            const env::packet& p) {
  if (!net.reaches(from, to)) return;
  net_host& host = net.hosts[to];
  net.time.trace(p.bytes, to);
  const port_ptr port = port_at(host, target);
  const bool full = port && port->arrived.size() >= port->room;
  if (full) ++port->lost;
  if (!port || full) {
    ++host.dropped;
    return;
  }
  port->arrived.push_back(p);
  port->changed.cancel();
}

error stopped(const char* what) {
  return fail(errc::cancelled, std::string(what) + ": stopped");
}

result<env::packet> receive_now(datagram_port& port) {
  if (port.closed) return fail(errc::closed, "receive: the port is closed");
  if (port.arrived.empty()) return fail(errc::busy, "receive: nothing is there");
  env::packet p = std::move(port.arrived.front());
  port.arrived.pop_front();
  return p;
}

env::awaitable<result<env::packet>> receive_from(net_ptr net, port_ptr port) {
  const duration a_turn{};  // of the others
  co_await net->time.sleep(a_turn);
  for (;;) {
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled || port->closed) co_return stopped("receive");
    result<env::packet> got = receive_now(*port);
    if (got) co_return got;
    co_await port->changed.async_wait(asio::as_tuple(asio::use_awaitable));
  }
}

class sim_datagram final : public env::datagram {
 public:
  sim_datagram(net_ptr net, std::size_t host, port_ptr port, std::shared_ptr<const bool> alive)
      : net_(std::move(net)), host_(host), port_(std::move(port)), alive_(std::move(alive)) {}
  ~sim_datagram() override { sim_datagram::close(); }

  env::awaitable<result<env::packet>> receive() override { return receive_from(net_, port_); }
  result<env::packet> receive_now() override { return sim::receive_now(*port_); }
  result<> send(const env::endpoint& to, std::string_view bytes) override;
  env::endpoint local() const override { return port_->at; }
  std::size_t reserve(std::size_t bytes) override {
    port_->room = std::max(port_->room, bytes / room_of_one);
    return bytes;
  }
  std::uint32_t lost() const override { return port_->lost; }
  void close() override {
    if (port_->closed) return;
    port_->closed = true;
    port_->changed.cancel();
    const auto is_this = [this](const auto& entry) { return entry.second == port_; };
    std::erase_if(net_->hosts[host_].ports, is_this);
  }

 private:
  env::endpoint sender_to(const env::endpoint& to) const;

  net_ptr net_;
  std::size_t host_;
  port_ptr port_;
  std::shared_ptr<const bool> alive_;
};

// What the receiver sees as the sender.
env::endpoint sim_datagram::sender_to(const env::endpoint& to) const {
  env::endpoint out = port_->at;
  if (port_->at_loopbacks && is_v6(to.ip)) out.ip = "::1";
  if (out.ip != "0.0.0.0" && out.ip != "::") return out;
  const bool loopback = to.ip.starts_with("127.") || to.ip == "::1";
  out.ip = loopback ? to.ip : net_->hosts[host_].ips[is_v6(to.ip) ? 1 : 0];
  return out;
}

result<> sim_datagram::send(const env::endpoint& to, std::string_view bytes) {
  const auto sentence = [&] { return "send to " + env::format(to); };
  if (port_->closed) return fail(errc::closed, sentence() + ": the port is closed");
  if (bytes.size() > env::datagram_bytes_max) {
    return fail(errc::invalid, sentence() + ": " + std::to_string(bytes.size()) +
                                   " bytes are more than a datagram holds");
  }
  if (is_path(to.ip)) {
    if (!port_at(net_->hosts[host_], to)) {
      return fail(errc::unavailable, sentence() + ": nobody listens there");
    }
    arrive(*net_, host_, host_, to, {{}, std::string(bytes)});
    return {};
  }
  const bool v6 = is_v6(port_->at.ip);
  if (!is_ip(to.ip) || (!v6 && !port_->at_loopbacks && is_v6(to.ip))) {
    return fail(errc::invalid,
                sentence() + ": no IP address that " + env::format(port_->at) + " can send to");
  }
  if (!*alive_) return fail(errc::unavailable, sentence() + ": the machine is gone");
  if (v6 && port_->at.ip != "::" && !is_v6(to.ip)) {
    return fail(errc::unavailable, sentence() + ": network is unreachable");
  }
  if (net_->hosts[host_].sends_full) return fail(errc::busy, sentence() + ": the buffer is full");
  const auto host = net_->host_of(to.ip, host_);
  if (!host) return {};
  env::packet p{sender_to(to), std::string(bytes)};
  net_->transmit(host_, *host, to, std::move(p));
  return {};
}

}  // namespace

void net_state::transmit(std::size_t from, std::size_t to, const env::endpoint& target,
                         env::packet p) {
  const link_state& own = link(from, to);
  const auto happens = [&](const odds& o) {
    return from != to && o.num != 0 && random.chance(o.num, o.den);
  };
  if (!reaches(from, to) || p.bytes.size() > datagrams.bytes_max) return;
  if (happens(own.loss.value_or(datagrams.loss))) return;
  const int copies = happens(own.duplication.value_or(datagrams.duplication)) ? 2 : 1;
  for (int i = 0; i < copies; ++i) {
    duration way = draw_latency(from, to);
    if (happens(datagrams.reordering)) {
      way +=
          duration(random.below(static_cast<std::uint64_t>(datagrams.held_back_max.count()) + 1));
    }
    time.after(way, [this, from, to, target, p] { arrive(*this, from, to, target, p); });
  }
}

result<std::unique_ptr<env::datagram>> bind_datagram(net_ptr net, std::size_t host,
                                                     const env::endpoint& at,
                                                     std::shared_ptr<const bool> alive) {
  if (at.ip == env::both_loopbacks) {
    auto& all = net->hosts[host].ports;
    TRY_LET(auto out, bind_datagram(net, host, {"127.0.0.1", at.port}, std::move(alive)));
    const auto& port = all.at(out->local());
    port->at_loopbacks = true;
    all[{"::1", out->local().port}] = port;
    return out;
  }
  const std::string sentence = "take datagrams at " + env::format(at);
  const bool path = is_path(at.ip);
  if (!path && !is_ip(at.ip)) {
    return fail(errc::invalid, "\"" + at.ip + "\" is not an IP address");
  }
  if (!*alive) return fail(errc::unavailable, sentence + ": the machine is gone");
  const bool wildcard = path || at.ip == "0.0.0.0" || at.ip == "::";
  if (!wildcard && net->host_of(at.ip, host) != host) {
    return fail(errc::unavailable, sentence + ": cannot assign requested address");
  }
  auto& all = net->hosts[host].ports;
  env::endpoint where = at;
  while (!path && (where.port == 0 || (at.port == 0 && all.contains(where)))) {
    where.port = net->free_port(host);
  }
  if (all.contains(where)) return fail(errc::conflict, sentence + ": address already in use");
  auto port = std::make_shared<datagram_port>(net->time, where);
  all[where] = port;
  std::unique_ptr<env::datagram> out =
      std::make_unique<sim_datagram>(std::move(net), host, std::move(port), std::move(alive));
  return out;
}

}  // namespace oklog::sim
