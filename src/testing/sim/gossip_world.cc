#include "testing/sim/gossip_world.h"

#include <algorithm>

#include "oklog/base/assert.h"
#include "oklog/base/hash.h"

namespace oklog::sim {

std::uint64_t gossip_figures::false_deaths_of_all() const {
  return false_deaths[0][0] + false_deaths[0][1] + false_deaths[1][0] + false_deaths[1][1];
}

gossip_world::gossip_world(const gossip_options& options)
    : options_(options), random_(options.seed), nodes_(options.nodes) {
  std::vector<ulid> ids;
  for (std::size_t i = 0; i < nodes_.size(); ++i) ids.push_back({random_.next(), random_.next()});
  if (options_.acquainted) std::sort(ids.begin(), ids.end());
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    inhabitant& n = nodes_[i];
    n.birth.id = ids[i];
    n.birth.data.api_port = 7650;
    n.birth.data.version = "0.1.0";
    n.clock = std::chrono::seconds(random_.below(1'000'000));
    by_id_[ids[i]] = i;
  }
  for (std::size_t i = 0; i < nodes_.size(); ++i) begin_life(i, !options_.acquainted && i > 0, 0);
  if (options_.seek_interval > duration::zero()) {
    for (std::size_t i = 1; i < nodes_.size(); ++i) plan(options_.seek_interval, kind::seek, i);
  }
  if (options_.acquainted) acquaint_all();
}

void gossip_world::acquaint_all() {
  std::vector<cluster::view> views(nodes_.size());
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    views[i].data = pool_.share(nodes_[i].birth.id, nodes_[i].birth.data);
    views[i].incarnation = nodes_[i].birth.incarnation;
  }
  for (inhabitant& n : nodes_) {
    for (cluster::view& v : views) v.since = clock_of(n);
    n.machine->acquaint(views);
  }
}

// Alive, and at its current address.
bool gossip_world::sees_alive(const inhabitant& observer, const identity& other) {
  const cluster::view* v = observer.machine->table().find(other.id);
  return v != nullptr && v->state == cluster::state::alive &&
         v->data->data().gossip == other.data.gossip;
}

gossip_world::~gossip_world() = default;

void gossip_world::trace(std::uint64_t a, std::uint64_t b) {
  trace_ = (trace_ ^ (a * 0x9e3779b97f4a7c15ULL)) * 0xbf58476d1ce4e5b9ULL;
  trace_ ^= (trace_ >> 31) + b;
}

void gossip_world::plan(duration at, kind k, std::size_t node, std::uint64_t what) {
  events_.push_back({at, ++order_, what, static_cast<std::uint32_t>(node), k});
  std::push_heap(events_.begin(), events_.end());
}

void gossip_world::run_for(duration d) {
  const duration end = now_ + d;
  while (!events_.empty() && events_.front().at <= end) step();
  figures_.node_seconds += std::chrono::duration<double>(end - now_).count() * double(running_);
  now_ = end;
}

bool gossip_world::run_until(const std::function<bool()>& done, duration limit) {
  const duration end = now_ + limit;
  while (!done()) {
    if (events_.empty() || events_.front().at > end) {
      run_for(end - now_);
      return done();
    }
    step();
  }
  return true;
}

void gossip_world::step() {
  std::pop_heap(events_.begin(), events_.end());
  const event e = events_.back();
  events_.pop_back();
  figures_.node_seconds += std::chrono::duration<double>(e.at - now_).count() * double(running_);
  now_ = e.at;
  carry_out(e);
}

void gossip_world::carry_out(const event& e) {
  switch (e.kind) {
    case kind::wake: {
      inhabitant& n = nodes_[e.node];
      if (n.wake_planned != e.at) return;  // planned anew meanwhile
      n.wake_planned = duration(-1);
      if (n.machine == nullptr || stalled(n)) return;
      call(e.node, [](cluster::swim& m, boot_time at) {
        if (at >= m.wake_at()) m.wake(at);
      });
      return;
    }
    case kind::arrive:
      return arrive(e.node, e.what);
    case kind::attempt:
      return attempt(e.what);
    case kind::reach:
      return reach(e.what);
    case kind::refuse:
      return finish(e.what, cluster::swim::failure::refused);
    case kind::expire:
      return finish(e.what, cluster::swim::failure::silent);
    case kind::stall:
      return begin_stall(e.node);
    case kind::resume:
      return resume(e.node);
    case kind::seek:
      return seek(e.node);
  }
}

// Gives a running node something to do, and carries out what it asks for.
void gossip_world::call(std::size_t node, const std::function<void(cluster::swim&, boot_time)>& f) {
  f(*nodes_[node].machine, clock_of(nodes_[node]));
  collect(node);
  plan_wake(node);
}

void gossip_world::collect(std::size_t node) {
  cluster::outputs& out = nodes_[node].machine->out;
  for (cluster::datagram& d : out.datagrams) send(node, std::move(d));
  for (cluster::exchange& x : out.exchanges) open(node, std::move(x));
  for (const cluster::event& e : out.events) note(node, e);
  out.clear();
}

void gossip_world::plan_wake(std::size_t i) {
  inhabitant& n = nodes_[i];
  const boot_time due = n.machine->wake_at();
  if (due == boot_time::max()) return;
  const duration at = std::max(now_, due.time_since_epoch() - n.clock);
  if (n.wake_planned >= duration::zero() && n.wake_planned <= at) return;
  n.wake_planned = at;
  plan(at, kind::wake, i);
}

void gossip_world::note(std::size_t observer, const cluster::event& e) {
  trace(static_cast<std::uint64_t>(now_.count()) ^ observer,
        e.who.lo ^ static_cast<std::uint64_t>(e.what));
  const auto found = by_id_.find(e.who);
  if (found == by_id_.end()) return;
  if (e.what == cluster::change::suspected) ++figures_.suspicions;
  if (e.what == cluster::change::died) note_death(observer, found->second);
  if (e.what == cluster::change::left && !runs(found->second)) note_death(observer, found->second);
}

void gossip_world::note_death(std::size_t observer, std::size_t subject) {
  if (runs(subject)) {
    ++figures_.false_deaths[nodes_[observer].starved][nodes_[subject].starved];
    return;
  }
  for (gossip_death& d : deaths_) {
    if (d.node != subject || d.known_by[observer]) continue;
    d.known_by[observer] = true;
    ++d.knowers;
    if (!d.first) d.first = now_ - d.at;
    if (d.knowers == running_ && !d.all) d.all = now_ - d.at;
  }
}

bool gossip_world::agreed() const {
  for (const inhabitant& n : nodes_) {
    if (n.machine == nullptr) continue;
    std::size_t within_reach = 0;
    for (const inhabitant& other : nodes_) {
      if (other.machine == nullptr || blocked(n, other) || blocked(other, n)) continue;
      ++within_reach;
      if (!sees_alive(n, other.birth)) return false;
    }
    if (n.machine->living() != within_reach) return false;
  }
  return true;
}

std::uint64_t gossip_world::refutes() const {
  std::uint64_t sum = 0;
  for (const inhabitant& n : nodes_) sum += n.machine != nullptr ? n.machine->counts().refutes : 0;
  return sum;
}

void gossip_world::clear_figures() {
  figures_ = {};
}

// gossip_world: the lives of nodes, and what befalls them.

namespace {

constexpr std::uint64_t begin_ms = 1'795'000'000'000;  // the unix time at which a world begins
constexpr std::uint16_t gossip_port = 7659;

cluster::address address_of(std::size_t node, std::uint8_t moves) {
  cluster::address a;
  a.ip[10] = a.ip[11] = 0xff;
  a.ip[12] = 10;
  a.ip[13] = moves;
  a.ip[14] = static_cast<std::uint8_t>(node >> 8);
  a.ip[15] = static_cast<std::uint8_t>(node);
  a.port = gossip_port;
  return a;
}

}  // namespace

void gossip_world::begin_life(std::size_t i, bool joins, std::size_t seed) {
  ASSERT(nodes_.size() <= 65536, "more nodes than addresses");
  inhabitant& n = nodes_[i];
  const auto ms = static_cast<std::uint64_t>(
      std::chrono::duration_cast<std::chrono::milliseconds>(now_).count());
  n.birth.data.gossip = address_of(i, n.moves);
  n.birth.incarnation = (begin_ms + ms) << 16;
  n.machine = std::make_unique<cluster::swim>(options_.rules, pool_, n.birth.id, n.birth.data,
                                              n.birth.incarnation, random_.fork());
  n.present = true;
  n.deaf = false;
  ++n.life;
  ++running_;
  const cluster::address where = nodes_[seed].birth.data.gossip;
  call(i, [&](cluster::swim& m, boot_time at) {
    m.begin(at);
    if (joins) m.join(at, where);
  });
}

void gossip_world::end_life(std::size_t i) {
  inhabitant& n = nodes_[i];
  if (n.machine == nullptr) return;
  n.machine.reset();
  n.waiting.clear();
  n.packets_waiting = 0;
  n.stalled_until = {};
  n.starved = false;
  n.wake_planned = duration(-1);
  --running_;
  gossip_death d;
  d.node = i;
  d.at = now_;
  d.known_by.resize(nodes_.size());
  deaths_.push_back(std::move(d));
}

void gossip_world::crash(std::size_t i) {
  end_life(i);
  nodes_[i].present = false;
}

void gossip_world::kill(std::size_t i) {
  end_life(i);
}

void gossip_world::start(std::size_t i, bool moved, std::size_t seed) {
  ASSERT(!runs(i), "a node that runs is started");
  if (moved) ++nodes_[i].moves;
  begin_life(i, true, seed);
}

void gossip_world::leave(std::size_t i) {
  call(i, [](cluster::swim& m, boot_time at) { m.leave(at); });
}

void gossip_world::stall(std::size_t i, duration d) {
  inhabitant& n = nodes_[i];
  if (n.machine == nullptr) return;
  n.stalled_until = std::max(n.stalled_until, now_ + d);
  plan(n.stalled_until, kind::resume, i);
}

void gossip_world::suspend(std::size_t i, duration d) {
  stall(i, d);
  nodes_[i].deaf = nodes_[i].machine != nullptr;
}

void gossip_world::starve(std::size_t i, duration stall, duration run) {
  inhabitant& n = nodes_[i];
  n.starved = true;
  n.stall = stall;
  n.run = run;
  const duration begun(random_.below(static_cast<std::uint64_t>(stall.count())));
  this->stall(i, stall - begun);
}

void gossip_world::feed(std::size_t i) {
  nodes_[i].starved = false;
}

void gossip_world::begin_stall(std::size_t i) {
  if (nodes_[i].starved && !stalled(nodes_[i])) stall(i, nodes_[i].stall);
}

// What has waited comes in the order in which it arrived, then timers that are long overdue.
void gossip_world::resume(std::size_t i) {
  inhabitant& n = nodes_[i];
  if (n.machine == nullptr || stalled(n)) return;
  n.deaf = false;
  const std::vector<input> waiting = std::exchange(n.waiting, {});
  n.packets_waiting = 0;
  const std::uint32_t life = n.life;
  for (const input& in : waiting) {
    if (n.life != life || n.machine == nullptr) return;
    if (const auto* p = std::get_if<packet>(&in)) {
      call(i, [p](cluster::swim& m, boot_time at) { m.receive(at, p->from, p->bytes); });
    } else if (const auto& e = std::get<stream_end>(in); e.at_server) {
      serve(i, e.stream);
    } else {
      end_stream(i, e);
    }
  }
  call(i, [](cluster::swim& m, boot_time at) {
    if (at >= m.wake_at()) m.wake(at);
  });
  if (n.starved) plan(now_ + n.run, kind::stall, i);
}

void gossip_world::seek(std::size_t i) {
  plan(now_ + options_.seek_interval, kind::seek, i);
  const inhabitant& n = nodes_[i];
  if (n.machine == nullptr || stalled(n)) return;
  const identity& first = nodes_[0].birth;
  if (sees_alive(n, first)) return;
  call(i, [&first](cluster::swim& m, boot_time at) { m.join(at, first.data.gossip); });
}

void gossip_world::put_into_group(std::size_t i, std::size_t group) {
  ASSERT(group < groups_max, "no such group");
  nodes_[i].group = static_cast<std::uint8_t>(group);
}

void gossip_world::block(std::size_t from, std::size_t to) {
  blocked_[from] = static_cast<std::uint8_t>(blocked_[from] | 1U << to);
}

void gossip_world::heal() {
  blocked_ = {};
}

// gossip_world: datagrams, and connections as TCP would carry them.

namespace {

using failure = cluster::swim::failure;

constexpr std::size_t packets_waiting_max = 256;  // what a socket's buffer holds of small packets
constexpr duration reorder_max = std::chrono::milliseconds(20);
constexpr duration connect_retry = std::chrono::seconds(1);  // doubled each time, as Linux does
constexpr duration data_retry = std::chrono::milliseconds(200);
constexpr unsigned tries_max = 8;

}  // namespace

// 10.moves.high.low: a node's number and how often it has moved.
std::optional<std::size_t> gossip_world::at_address(const cluster::address& a) const {
  if (a.ip[12] != 10) return std::nullopt;
  const std::size_t i = std::size_t{a.ip[14]} << 8 | a.ip[15];
  if (i >= nodes_.size() || nodes_[i].birth.data.gossip != a) return std::nullopt;
  return i;
}

bool gossip_world::happens(unsigned millionths) {
  return millionths > 0 && random_.chance(millionths, 1'000'000);
}

bool gossip_world::blocked(const inhabitant& from, const inhabitant& to) const {
  return (blocked_[from.group] >> to.group & 1) != 0;
}

// Whether one packet comes through.
bool gossip_world::passes(std::size_t from, std::size_t to) {
  const inhabitant& target = nodes_[to];
  if (blocked(nodes_[from], target)) return false;
  return target.present && !target.deaf && !happens(options_.link.loss);
}

duration gossip_world::way() {
  const gossip_link& l = options_.link;
  const auto width = static_cast<std::uint64_t>(2 * l.jitter.count() + 1);
  return l.delay - l.jitter + duration(random_.below(width));
}

void gossip_world::send(std::size_t from, cluster::datagram d) {
  ++figures_.datagrams;
  figures_.bytes += d.bytes.size();
  figures_.largest = std::max<std::uint64_t>(figures_.largest, d.bytes.size());
  trace(static_cast<std::uint64_t>(now_.count()) + from, xxh3_64(d.bytes));
  const auto to = at_address(d.to);
  if (!to || !passes(from, *to) || nodes_[*to].machine == nullptr) return;
  const int copies = happens(options_.link.duplicate) ? 2 : 1;
  for (int c = 0; c < copies; ++c) {
    if (free_packets_.empty()) {
      free_packets_.push_back(packets_.size());
      packets_.emplace_back();
    }
    const std::uint64_t slot = free_packets_.back();
    free_packets_.pop_back();
    packets_[slot] = {nodes_[from].birth.data.gossip, d.bytes};
    duration late{};
    if (happens(options_.link.reorder)) {
      late = duration(random_.below(static_cast<std::uint64_t>(reorder_max.count())));
    }
    plan(now_ + way() + late, kind::arrive, *to, slot);
  }
}

void gossip_world::arrive(std::size_t i, std::uint64_t slot) {
  packet p = std::move(packets_[slot]);
  free_packets_.push_back(slot);
  inhabitant& n = nodes_[i];
  if (n.machine == nullptr || n.deaf) return;
  if (stalled(n)) {
    if (n.packets_waiting >= packets_waiting_max) return;
    ++n.packets_waiting;
    n.waiting.emplace_back(std::move(p));
    return;
  }
  call(i, [&p](cluster::swim& m, boot_time at) { m.receive(at, p.from, p.bytes); });
}

void gossip_world::open(std::size_t client, cluster::exchange x) {
  ++figures_.exchanges;
  figures_.exchange_bytes += x.bytes.size();
  stream s;
  s.client = client;
  s.client_life = nodes_[client].life;
  s.to = x.to;
  s.exchange = x.id;
  s.bytes = std::move(x.bytes);
  const std::uint64_t id = ++last_stream_;
  streams_.emplace(id, std::move(s));
  plan(now_ + x.limit, kind::expire, client, id);
  plan(now_, kind::attempt, client, id);
}

// One transmission of what the stage needs; again later where it is lost.
void gossip_world::attempt(std::uint64_t id) {
  const auto at = streams_.find(id);
  if (at == streams_.end()) return;
  stream& s = at->second;
  if (++s.tries > tries_max) return;
  if (s.stage == stage::connect) return attempt_connect(id, s);
  const bool there = s.stage == stage::request;
  if (passes(there ? s.client : s.server, there ? s.server : s.client)) {
    plan(now_ + way(), kind::reach, s.client, id);
  } else {
    plan(now_ + data_retry * (1U << (s.tries - 1)), kind::attempt, s.client, id);
  }
}

void gossip_world::attempt_connect(std::uint64_t id, stream& s) {
  const auto server = at_address(s.to);
  if (!server || !passes(s.client, *server) || !passes(*server, s.client)) {
    plan(now_ + connect_retry * (1U << (s.tries - 1)), kind::attempt, s.client, id);
    return;
  }
  s.server = *server;
  const duration round_trip = way() + way();
  if (nodes_[s.server].machine == nullptr) {
    plan(now_ + round_trip, kind::refuse, s.client, id);
    return;
  }
  // The kernel accepts, whether the process runs or not.
  s.stage = stage::request;
  s.tries = 0;
  plan(now_ + round_trip, kind::attempt, s.client, id);
}

void gossip_world::reach(std::uint64_t id) {
  const auto at = streams_.find(id);
  if (at == streams_.end()) return;
  stream& s = at->second;
  if (s.stage == stage::reply) return finish(id, failure::none);
  inhabitant& server = nodes_[s.server];
  if (server.machine == nullptr || server.birth.data.gossip != s.to) {
    return server.present ? finish(id, failure::refused) : void();
  }
  if (stalled(server)) {
    server.waiting.emplace_back(stream_end{id, true, {}});
  } else {
    serve(s.server, id);
  }
}

void gossip_world::serve(std::size_t i, std::uint64_t id) {
  const auto at = streams_.find(id);
  if (at == streams_.end()) return;  // the client has given up
  std::string reply;
  const std::string request = std::move(at->second.bytes);
  call(i, [&](cluster::swim& m, boot_time when) { reply = m.answer(when, request); });
  figures_.exchange_bytes += reply.size();
  stream& s = streams_.at(id);
  s.bytes = std::move(reply);
  s.stage = stage::reply;
  s.tries = 0;
  attempt(id);
}

void gossip_world::finish(std::uint64_t id, failure how) {
  const auto at = streams_.find(id);
  if (at == streams_.end()) return;
  inhabitant& client = nodes_[at->second.client];
  const stream_end e{id, false, how};
  if (client.machine == nullptr || client.life != at->second.client_life) {
    streams_.erase(at);
  } else if (stalled(client)) {
    client.waiting.emplace_back(e);
  } else {
    end_stream(at->second.client, e);
  }
}

void gossip_world::end_stream(std::size_t i, const stream_end& e) {
  const auto at = streams_.find(e.stream);
  if (at == streams_.end()) return;
  const stream s = std::move(at->second);
  streams_.erase(at);
  trace(s.exchange, static_cast<std::uint64_t>(e.how) + s.bytes.size());
  const std::string_view answer = e.how == failure::none ? std::string_view(s.bytes) : "";
  call(i, [&](cluster::swim& m, boot_time now) { m.exchanged(now, s.exchange, e.how, answer); });
}

}  // namespace oklog::sim
