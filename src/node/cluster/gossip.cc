#include "node/cluster/gossip.h"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "node/cluster/addresses.h"
#include "node/cluster/advertise.h"
#include "node/cluster/membership.h"
#include "node/cluster/roster_keeper.h"
#include "node/cluster/strangers.h"
#include "oklog/base/bytes.h"
#include "oklog/base/json_fields.h"
#include "oklog/cluster/member.h"
#include "oklog/cluster/node_name.h"
#include "oklog/env/env.h"
#include "oklog/env/repeat.h"
#include "oklog/env/resolve.h"
#include "oklog/env/secret_file.h"
#include "oklog/env/state_file.h"

namespace oklog::node {

// Says in the log why other nodes do not find this one, where that lasts. They alone notice, and
// their logs name a dead node: whoever looks at this one sees that it runs.
class reach_watch {
 public:
  // Called every few seconds. `all`: this node first. `refuted`: how often it has contradicted the
  // others, who took it for gone.
  void look(env::environment env, const std::vector<cluster::member>& all, std::uint64_t refuted);

 private:
  boot_time shared_since_{};  // zero: nobody else has our address
  bool said_shared_ = false;
  boot_time window_until_{};
  std::uint64_t refuted_before_ = 0;  // the window
  boot_time quiet_until_{};
};

namespace {

constexpr duration count_every = std::chrono::seconds(1);
constexpr unsigned drain_max = 256;  // datagrams, before the timer has its turn again
constexpr unsigned port_tries = 16;  // for a port that is free for TCP and UDP
constexpr std::uint64_t keyring_bytes_max = 16 * 1024;
constexpr duration leave_step = std::chrono::milliseconds(50);

std::uint64_t first_incarnation(wall_time now) {
  return static_cast<std::uint64_t>(unix_ms(now)) << 16;
}

}  // namespace

gossip::gossip(env::environment env, const gossip_options& options, membership& members,
               metrics_registry& registry)
    : env_(env),
      options_(options),
      members_(members),
      metrics_(registry),
      sooner_(env.loop),
      connections_(env.loop),
      memory_(env) {}

gossip::~gossip() = default;

env::awaitable<result<cluster::keyring>> gossip::read_keyring() {
  const std::string& path = options_.keyring;
  const auto read = [&] { return env::read_secret_file(env_.fs, path, keyring_bytes_max); };
  auto text = co_await env::offload(env_.loop, read);
  if (!text) co_return with_context("-cluster.keyring", text.error());
  auto ring = cluster::keyring::parse(*text);
  if (!ring) co_return with_context("-cluster.keyring " + path, ring.error());
  co_return ring;
}

env::awaitable<result<>> gossip::open(past before) {
  past_ = std::move(before);
  co_await memory_.open(past_.dir);
  knows_others_ = past_.others || !memory_.kept().members.empty();
  // Only a store generates an ID, so an ingester has none of its own to keep.
  if (!knows_others_ && !options_.peers.empty() && past_.has_store) {
    members_.set_lone_id(memory_.kept().cluster);
  }
  cluster::keyring ring;
  cluster::encrypt_mode mode = cluster::encrypt_mode::off;
  if (!options_.keyring.empty()) {
    CO_TRY_LET(ring, co_await read_keyring());
    mode = options_.encrypt;
    if (keys_read_) keys_read_(ring);
  }
  CO_TRY_LET(auto guard,
             cluster::packet_guard::make(mode, std::move(ring), cluster::draw_epoch(env_.random)));
  guard_ = std::make_unique<cluster::packet_guard>(std::move(guard));
  for (unsigned tries = 1;; ++tries) {
    auto listening = listen_at(env_, "-cluster", options_.listen, options_.anywhere);
    if (!listening) {
      co_return with_context("-cluster " + format(options_.listen), listening.error());
    }
    listener_ = std::move(*listening);
    auto socket = env_.net.bind_datagram(listener_->local());
    if (socket) {
      socket_ = std::move(*socket);
      co_return result<>{};
    }
    const bool moved = listener_->local().port != options_.listen.port;
    listener_.reset();
    if (!moved && options_.anywhere) {  // a port of datagrams is another program's
      options_.listen.port = 0;
    } else if (!moved || tries == port_tries) {
      co_return with_context("-cluster " + format(options_.listen), socket.error());
    }
  }
}

env::awaitable<result<>> gossip::start(cluster::member self, env::endpoint api,
                                       env::task_group& tasks) {
  api_ = api;
  started_ = env_.clock.boot();
  if (past_.newborn) patient_until_ = env_.clock.boot() + newcomer_patience;
  CO_TRY_LET(self.data.gossip, co_await advertised(env_, options_.advertise, listener_->local(),
                                                   api, options_.peers));
  // After a restore, -peer may still lead to the old cluster, which must not hear from this node.
  const cluster_hold hold = members_.hold();
  if (hold.restored_here && (hold.on || !knows_others_) && !options_.peers.empty()) {
    env_.log.warn(
        "this node was restored from a backup, so it ignores -peer, which may point to the old "
        "cluster. To add a node, start the new node with this node's address as -peer");
    options_.peers.clear();
    members_.set_lone_id({});
  }
  self.data.listening = past_.newborn && !options_.peers.empty();
  begin_identity(self.data);
  own_ = self.data;
  swim_ = std::make_unique<cluster::swim>(options_.rules, pool_, self.id, self.data,
                                          first_incarnation(env_.clock.now()), env_.random.fork());
  swim_->remember(past_.is_member);
  const bool requires_key = options_.encrypt == cluster::encrypt_mode::require;
  if (!options_.keyring.empty() && requires_key) swim_->trust_new_nodes();
  swim_->begin(env_.clock.boot());
  if (may_be_missed() && has_ingest(self.data.role)) calls_ = std::make_unique<calls>(env_.loop);
  env_.log.info("gossip", {{"id", format(self.id)}, {"advertised", format(own_.gossip)}});
  publish();
  if (!options_.peers.empty()) {
    members_.set_doubt(
        "no peer has responded since this node started, so it may not know about all nodes. Start "
        "a peer, or remove peers that no longer exist from -peer. If they are running, check that "
        "their keyrings and clocks match this node's");
    std::vector<std::string> all;
    for (const env::address& peer : options_.peers) all.push_back(format(peer));
    members_.set_unmet_peers(std::move(all));
  }
  look_at_door();
  tasks.spawn(identity_loop());
  tasks.spawn(receive_loop());
  tasks.spawn(timer_loop());
  tasks.spawn(accept_loop());
  tasks.spawn(env::every(env_.loop, count_every, [this] { return count_and_log(); }));
  tasks.spawn(move_loop());
  if (!options_.peers.empty()) tasks.spawn(seed_loop());
  co_return result<>{};
}

env::awaitable<void> gossip::receive_loop() {
  while (true) {
    auto first = co_await socket_->receive();
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    if (!first) {
      env_.log.warn("cannot receive gossip", {{"err", first.error().what}});
      co_await env_.loop.sleep(std::chrono::seconds(1));
      continue;
    }
    take(*first);
    for (unsigned n = 1; n < drain_max; ++n) {
      const auto next = socket_->receive_now();
      if (!next) break;
      take(*next);
    }
    carry_out();
  }
}

void gossip::take(const env::packet& p) {
  metrics_.packets_in.add();
  metrics_.bytes_in.add(static_cast<double>(p.bytes.size()));
  const auto from = cluster::make_address(p.from.ip, p.from.port);
  const auto opened = guard_->unwrap(env_.clock.now(), p.bytes);
  if (!opened) refused_from_ = p.from;  // counted by the guard
  if (!opened || !from) return;
  swim_->receive(env_.clock.boot(), *from, *opened);
  if (packet_listener_) packet_listener_(*from, *opened);
}

env::awaitable<void> gossip::timer_loop() {
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    const boot_time now = env_.clock.boot();
    if (now >= swim_->wake_at()) {
      swim_->wake(now);
      carry_out();
      continue;
    }
    timer_until_ = swim_->wake_at();
    if (timer_until_ == boot_time::max()) {
      co_await sooner_.wait();
    } else {
      (void)co_await sooner_.wait_for(timer_until_ - now);
    }
  }
}

// What the machine asks for, after each input.
void gossip::carry_out() {
  cluster::outputs todo;
  std::swap(todo, swim_->out);
  for (const cluster::datagram& d : todo.datagrams) send(d);
  for (cluster::exchange& x : todo.exchanges) {
    begin_call(x.to);
    connections_.spawn(run_exchange(std::move(x)));
  }
  for (const cluster::event& e : todo.events) report(e);
  if (!met_ && swim_->living() > 1) {
    met_ = true;
    members_.set_doubt("");
    if (!guard_->seals()) {
      env_.log.warn(
          "gossip is not encrypted, so anyone who can reach its port can join the cluster or list "
          "its nodes. Set -cluster.keyring to encrypt it");
    }
  }
  // Who is gone already when we hear of him makes no event.
  const bool more = members_.all().size() != swim_->table().size();
  if (!todo.events.empty() || more) publish();
  if (swim_->wake_at() < timer_until_) sooner_.notify();
}

void gossip::send(const cluster::datagram& d) {
  const std::string sealed = guard_->wrap(env_.clock.now(), d.bytes);
  const env::endpoint to{ip_text(d.to), d.to.port};
  metrics_.packets_out.add();
  metrics_.bytes_out.add(static_cast<double>(sealed.size()));
  // What cannot be sent is lost, as anything may be: the protocol lives with it.
  if (!socket_->send(to, sealed)) metrics_.not_sent.add();
}

env::awaitable<void> gossip::leave(bool kept_records, duration patience) {
  if (!swim_) co_return;
  const boot_time until = env_.clock.boot() + patience;
  swim_->leave(env_.clock.boot(), kept_records);
  carry_out();
  while (!swim_->said() && env_.clock.boot() < until) co_await env_.loop.sleep(leave_step);
}

env::awaitable<void> gossip::reload() {
  if (options_.keyring.empty()) co_return;
  auto ring = co_await read_keyring();
  if (!ring) {
    env_.log.error("cannot read the new keyring, so the old one remains in use",
                   {{"err", ring.error().what}});
    co_return;
  }
  const std::size_t keys = ring->keys().size();
  const cluster::keyring shared = *ring;
  if (const auto done = guard_->reload(std::move(*ring)); !done) {
    env_.log.error("cannot use the new keyring, so the old one remains in use",
                   {{"err", done.error().what}});
    co_return;
  }
  if (keys_read_) keys_read_(shared);
  env_.log.info("reloaded the keyring", {{"keys", keys}});
}

result<> gossip::forget(const ulid& id) {
  const cluster::view* v = swim_->table().find(id);
  if (v == nullptr)
    return fail(errc::not_found, "no node has that name. Run `oklog members` to list the nodes");
  if (!swim_->forget(env_.clock.boot(), id)) {
    return fail(errc::conflict,
                "cannot remove the node because it is still running. Stop the node, then run this "
                "command again");
  }
  env_.log.warn("an operator declared this node lost, including any data that only it held",
                {{"member", format(id)}});
  carry_out();
  return {};
}

void gossip::set_free_space(env::disk_space space) {
  if (!swim_ || space.total_bytes == 0) return;
  const auto sixteenths = static_cast<std::uint8_t>(static_cast<double>(space.free_bytes) * 16.0 /
                                                    static_cast<double>(space.total_bytes));
  if (sixteenths == own_.free_sixteenths) return;
  own_.free_sixteenths = std::min<std::uint8_t>(sixteenths, 16);
  swim_->update(env_.clock.boot(), own_);
  carry_out();
}

void gossip::set_met_stores() {
  if (!swim_ || std::exchange(own_.met_stores, true)) return;
  swim_->update(env_.clock.boot(), own_);
  carry_out();
}

void gossip::set_name(const std::string& name) {
  const std::string before = cluster::node_name_of(own_);
  if (!swim_ || name.empty() || name == before) return;
  env_.log.info("the host name has changed, so this node has a new name",
                {{"name", name}, {"before", before}});
  cluster::set_node_name(own_, name);
  swim_->update(env_.clock.boot(), own_);
  carry_out();
  publish();
}

void gossip::set_in_force(cluster::formats all) {
  cluster::abilities can = abilities_of(own_);
  if (!swim_ || can.in_force == all) return;
  can.in_force = all;
  set_abilities(own_, can);
  swim_->update(env_.clock.boot(), own_);
  carry_out();
  publish();
}

namespace {

constexpr std::uint64_t memory_bytes_max = std::uint64_t{64} * 1024;

// The file's contents, as they are written.
struct remembered_member {
  ulid id;
  std::string ip;
  std::uint16_t port = 0;
  std::string node_name;
};
struct remembered_cluster {
  ulid id;
  std::vector<remembered_member> members;
};
constexpr json_struct remembered_member_json([](auto& f, auto& m) {
  f("name", m.id);
  f("ip", m.ip);
  f("port", m.port);
  f.optional("node_name", m.node_name);
});
constexpr json_struct remembered_cluster_json([](auto& f, auto& c) {
  f.optional("id", c.id);
  f("members", c.members, remembered_member_json);
});

std::string to_json(const cluster_memory::contents& c) {
  remembered_cluster file{c.cluster, {}};
  for (const auto& [id, m] : c.members) {
    file.members.push_back({id, ip_text(m.gossip), m.gossip.port, m.name});
  }
  return json_text(remembered_cluster_json.write(file), 2) + "\n";
}

std::optional<cluster_memory::contents> parse_memory(const std::string& text) {
  remembered_cluster file;
  if (!remembered_cluster_json.read(parse_json(text), file)) return std::nullopt;
  cluster_memory::contents c;
  c.cluster = file.id;
  for (const remembered_member& m : file.members) {
    const auto at = cluster::make_address(m.ip, m.port);
    if (!at) return std::nullopt;
    c.members[m.id] = {m.id, *at, m.node_name};
  }
  if (c.members.size() > members_remembered_max) return std::nullopt;
  return c;
}

}  // namespace

env::awaitable<void> cluster_memory::open(std::string dir) {
  dir_ = std::move(dir);
  const std::string path = dir_ + "/" + cluster_memory_name;
  const auto read = [&] { return env::read_state(env_.fs, path, memory_bytes_max); };
  const auto text = co_await env::offload(env_.loop, read);
  if (!text && text.error().code == errc::not_found) co_return;
  const auto parsed = text ? parse_memory(text->json) : std::nullopt;
  if (parsed) {
    kept_ = *parsed;
    lacks_checksum_ = !text->verified;
    co_return;
  }
  env_.log.warn("cannot read this node's cluster ID, so it will get the ID from its peers",
                {{"path", path}, {"err", text ? "the file is damaged" : text.error().what}});
}

env::awaitable<void> cluster_memory::keep(contents what) {
  if (what == kept_ && !lacks_checksum_) co_return;
  const std::string text = to_json(what);
  const auto write = [&] { return env::write_state(env_.fs, dir_, cluster_memory_name, text); };
  const auto written = co_await env::offload(env_.loop, write);
  if (written) {
    kept_ = std::move(what);
    lacks_checksum_ = false;
  } else if (!failing_) {
    env_.log.warn("cannot save this node's cluster ID; will try again",
                  {{"path", dir_ + "/" + cluster_memory_name}, {"err", written.error().what}});
  }
  failing_ = !written;
}

// gossip: which cluster this node belongs to (cluster/identity.h), drawn, remembered and defended.

namespace {

constexpr duration look_every = std::chrono::seconds(1);
// So long nobody new has come before a cluster gets its id: those that begin together are one. The
// first of the stores draws it, another one where that is of an older version.
constexpr duration settled_after = std::chrono::seconds(2);
constexpr duration others_turn_after = std::chrono::seconds(6);
// How long a new node's unreachable -peer delays the ID. That peer may be a lone node with an ID.
constexpr duration absent_peer_patience = std::chrono::minutes(10);
// Where somebody is away for longer than gossip remembers it, it is not looked for at a start.
constexpr duration looked_for = std::chrono::hours(24);
constexpr duration say_again_after = std::chrono::hours(1);

cluster::remembered_member as_remembered(const cluster::view& v) {
  return {v.data->id(), v.data->data().gossip, node_name_of(v.data->data())};
}

// An unreachable peer may bring an ID. Once an ID is on offer, only the peers of the lone nodes
// matter, because such a peer may belong to the cluster that the lone node was meant to join.
bool is_peer_awaited(const std::vector<cluster::member>& all, bool has_offer) {
  return std::ranges::any_of(all, [has_offer](const cluster::member& m) {
    const cluster::id_offer offer = id_offer_of(m.data);
    return in_service(m) && offer.awaits_peers && (!has_offer || offer.lone_id != ulid{});
  });
}

}  // namespace

void gossip::begin_identity(cluster::member_data& self) const {
  cluster::identity who{memory_.kept().cluster, options_.name};
  // Who has always been alone is a cluster of its own until an operator tells it of another one.
  if (!knows_others_ && !options_.peers.empty()) who.cluster = ulid{};
  set_identity(self, who);
  const bool awaits_peers = who.cluster == ulid{} && !knows_others_ && !options_.peers.empty();
  set_id_offer(self, {members_.lone_id(), awaits_peers});
}

// A node that has joined another cluster keeps announcing its former ID, so that the other nodes
// know at once that the bucket may hold lines under that ID.
cluster::id_offer gossip::current_offer(const ulid& cluster) const {
  const ulid& lone_id = members_.lone_id();
  const duration patience = lone_id == ulid{} ? absent_peer_patience : newcomer_patience;
  const bool awaits_peers = cluster == ulid{} && !knows_others_ &&
                            !members_.unmet_peers().empty() &&
                            env_.clock.boot() - started_ < patience;
  return {lone_id == cluster ? ulid{} : lone_id, awaits_peers};
}

void gossip::update_offer() {
  const cluster::id_offer announced = id_offer_of(own_);
  const cluster::id_offer offer = current_offer(identity_of(own_).cluster);
  if (offer.lone_id == announced.lone_id && offer.awaits_peers == announced.awaits_peers) return;
  const std::string before = own_.extra;
  set_id_offer(own_, offer);
  if (own_.extra == before) return;  // There is no space for the offer.
  swim_->update(env_.clock.boot(), own_);
  carry_out();
  publish();
}

// A node that has no cluster id yet waits for those that it knows, or is told of. One that still
// listens for an older cluster stays open, since all that it knows may be newcomers, too.
void gossip::look_at_door() {
  const duration up = env_.clock.boot() - started_;
  const bool asked_all = members_.unmet_peers().empty() || up >= newcomer_patience;
  swim_->set_closed((knows_others_ && !own_.listening) || !asked_all);
}

void gossip::draw_cluster_id() {
  const boot_time now = env_.clock.boot();
  const cluster::member_table& table = swim_->table();
  if (table.living() != living_before_) {
    living_before_ = table.living();
    settled_since_ = now;
  }
  cluster::identity who = identity_of(own_);
  const bool alone = table.living() < 2;
  if (who.cluster != ulid{} || !past_.introduced() || (alone && knows_others_)) return;
  const std::vector<cluster::member> all = swim_->members();
  const ulid offered = cluster::oldest_lone_id(all);
  if (is_peer_awaited(all, offered != ulid{})) return;
  bool first = true;
  for (std::size_t p = 0; p < table.living(); ++p) {
    const auto& m = *table.at(p).data;
    first = first && (m.id() >= swim_->id() || !has_store(m.data().role));
  }
  duration in_company = first ? settled_after : others_turn_after;
  // Older versions ignore the offer, so this node must announce its ID before they generate one.
  if (offered != ulid{} && offered == members_.lone_id()) in_company = duration::zero();
  const duration patience = alone ? options_.alone_after : in_company;
  if (now - settled_since_ < patience) return;
  who.cluster = offered;
  if (offered == ulid{}) {
    const auto ms = static_cast<std::uint64_t>(unix_ms(env_.clock.now()));
    const std::uint64_t random = env_.random.next();
    who.cluster = ulid::make(ms, random & ulid::stream_max, env_.random.next() & ulid::seq_max);
  }
  set_identity(own_, who);
  set_id_offer(own_, current_offer(who.cluster));
  env_.log.info(offered == ulid{} ? "this cluster has been assigned an ID"
                                  : "this cluster keeps the ID that its first node had",
                {{"cluster", format(who)}});
  swim_->update(now, own_);
  carry_out();
  publish();
}

cluster_memory::contents gossip::to_remember() const {
  cluster_memory::contents c;
  c.cluster = identity_of(members_.self().data).cluster;
  const cluster::member_table& table = swim_->table();
  const bool young = env_.clock.boot() - started_ < looked_for;
  const auto add = [&c](const cluster::remembered_member& m) {
    if (c.members.size() < members_remembered_max) c.members.emplace(m.id, m);
  };
  // Those that it has are kept while they live, so that a large cluster is not written again and
  // again.
  for (const auto& [id, m] : memory_.kept().members) {
    if (table.place(id) != table.npos) add(as_remembered(*table.find(id)));
  }
  for (std::size_t p = 0; p < table.living() && c.members.size() < members_remembered_max; ++p) {
    if (table.at(p).data->id() != swim_->id()) add(as_remembered(table.at(p)));
  }
  for (const auto& [id, m] : memory_.kept().members) {
    if (young || table.find(id) != nullptr) add(m);
  }
  return c;
}

env::awaitable<void> gossip::identity_loop() {
  std::size_t strangers = 0;
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    // A new stranger may belong to a part of this cluster that has drawn another id. Only members
    // that remember each other can find that out, and a store alone calls nobody but its -peer.
    const std::size_t before =
        std::exchange(strangers, members_.strangers(env_.clock.boot()).size());
    if (strangers > before) {
      for (const auto& [id, m] : memory_.kept().members) {
        if (swim_->table().find(id) == nullptr) swim_->look_for(env_.clock.boot(), m);
      }
      carry_out();
    }
    look_at_door();
    update_offer();
    draw_cluster_id();
    cluster_memory::contents now = to_remember();
    auto keeping = memory_.keep(std::move(now));
    co_await std::move(keeping);
    (void)co_await members_.changed().wait_for(look_every);
  }
}

void gossip::take_identity(const cluster::member_data& own) {
  own_.extra = own.extra;
  env_.log.info("this node has joined a cluster", {{"cluster", format(identity_of(own_))}});
}

void gossip::refuse(const ulid& id, const cluster::member_data& stranger) {
  const boot_time now = env_.clock.boot();
  const bool again = members_.note_stranger({id, stranger, now}, say_again_after);
  if (!again) return;
  env_.log.warn("refused a node from another cluster: " + std::string(stranger_advice),
                {{"node", format(id)},
                 {"address", format(stranger.gossip)},
                 {"its_cluster", format(identity_of(stranger))},
                 {"our_cluster", format(identity_of(own_))}});
}

// gossip: a node that starts makes itself known before it takes lines. Whoever does not know of it
// would leave them out of answers, and call those complete.

namespace {

// Members that name this one as a peer ask for it every five seconds.
constexpr duration known_patience = std::chrono::seconds(6);
// After the first has heard of it: the others are told directly, and by gossip.
constexpr duration all_patience = std::chrono::seconds(1);
constexpr duration call_again_after = std::chrono::milliseconds(500);
constexpr duration call_step = std::chrono::milliseconds(100);

}  // namespace

// Those it remembers, and those it has learnt of meanwhile; who did not answer is called again.
void gossip::call_members() {
  const boot_time now = env_.clock.boot();
  std::vector<cluster::remembered_member> members;
  const cluster::member_table& table = swim_->table();
  for (std::size_t p = 0; p < table.living() && p <= members_remembered_max; ++p) {
    members.push_back(as_remembered(table.at(p)));
  }
  for (const auto& [id, m] : memory_.kept().members) members.push_back(m);
  for (const cluster::remembered_member& m : members) {
    const cluster::address& at = m.gossip;
    if (at == own_.gossip || calls_->heard.contains(at) || calls_->waiting.contains(at)) continue;
    boot_time& next = calls_->next[at];
    if (now < next) continue;
    next = now + call_again_after;
    swim_->look_for(now, m);
  }
  carry_out();
}

// Whether all that can be told of this node have been.
bool gossip::is_known() {
  const boot_time now = env_.clock.boot();
  if (calls_->heard.empty()) {
    // Its peers may not be there yet, and nobody else has ever heard of it.
    std::set<std::string> seeds;
    for (const env::address& peer : options_.peers) seeds.insert(format(peer));
    const bool asked_all = seeds_failing_.size() >= seeds.size();
    return !knows_others_ && asked_all && calls_->waiting.empty();
  }
  if (!calls_->first) calls_->first = now;
  const bool few = swim_->living() <= members_remembered_max;
  return (few && calls_->waiting.empty()) || now - *calls_->first >= all_patience;
}

env::awaitable<void> gossip::make_known(std::function<bool()> stopping) {
  if (!calls_) co_return;
  const boot_time until = env_.clock.boot() + known_patience;
  while (!stopping()) {
    call_members();
    if (is_known()) break;
    const duration left = until - env_.clock.boot();
    if (left <= duration::zero()) {
      env_.log.warn(
          "no other node has responded. This node accepts lines anyway, but queries on other nodes "
          "will miss them until those nodes discover this one");
      break;
    }
    (void)co_await calls_->changed.wait_for(std::min(left, call_step));
  }
  calls_.reset();
}

void gossip::begin_call(const cluster::address& to) {
  if (calls_) calls_->waiting.insert(to);
}

void gossip::end_call(const cluster::address& to, bool heard) {
  if (!calls_) return;
  const auto at = calls_->waiting.find(to);
  if (at != calls_->waiting.end()) calls_->waiting.erase(at);
  if (heard) calls_->heard.insert(to);
  calls_->changed.notify();
}

// gossip: the address that others are told, while the node runs. It was a guess where no peer was
// known at the start: the first one that is decides. And a machine may get another one (a new
// lease, a container's network joined anew): the others take the old one for dead, again and again,
// while it hears them well.

namespace {

constexpr duration move_look_every = std::chrono::seconds(5);

}  // namespace

env::awaitable<void> gossip::move_loop() {
  std::uint64_t refuted = 0;
  reach_watch watch;
  while (true) {
    co_await env_.loop.sleep(move_look_every);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    if (!address_settled_) settle_address(living_places());
    const std::uint64_t now = swim_->counts().refutes;
    watch.look(env_, members_.all(), now);
    // Only where somebody has doubted that we are there.
    if (now == refuted) continue;
    refuted = now;
    co_await look_at_address();
  }
}

std::vector<env::endpoint> gossip::living_places() const {
  std::vector<env::endpoint> out;
  const cluster::member_table& table = swim_->table();
  for (std::size_t p = 0; p < table.living(); ++p) {
    const cluster::address& at = table.at(p).data->data().gossip;
    out.push_back({ip_text(at), at.port});
  }
  return out;
}

// By the route to the first of these that is on another machine: there it finds us.
void gossip::settle_address(const std::vector<env::endpoint>& peers) {
  if (address_settled_) return;
  const bool fixed = is_fixed(options_.advertise, listener_->local(), api_);
  for (const env::endpoint& peer : peers) {
    if (!is_elsewhere(env_.net, peer)) continue;
    const auto at = address_for(env_.net, listener_->local(), api_, peer);
    if (!fixed && !at) continue;
    address_settled_ = true;
    if (!fixed) {
      move_to(*at);
    } else if (own_.gossip.is_loopback()) {
      env_.log.error(
          "a peer on another machine cannot reach this node, because this node advertises a "
          "loopback address. Set -api and -cluster to listen on 0.0.0.0, and either omit "
          "-cluster.advertise-addr or set it to an IP address of this machine",
          {{"peer", env::format(peer)}, {"advertised", format(own_.gossip)}});
    }
    return;
  }
}

void gossip::move_to(const cluster::address& at) {
  if (at == own_.gossip) return;
  env_.log.warn("this node's address has changed; notifying the other nodes",
                {{"was", format(own_.gossip)}, {"is", format(at)}});
  own_.gossip = at;
  swim_->update(env_.clock.boot(), own_);
  if (moved_) moved_(own_.gossip);
  carry_out();
  publish();
}

env::awaitable<void> gossip::look_at_address() {
  const std::vector<std::string> here = env_.net.local_addresses();
  const bool ours = std::find(here.begin(), here.end(), ip_text(own_.gossip)) != here.end();
  if (own_.gossip.is_loopback() || (ours && options_.advertise.empty())) co_return;
  auto asking = advertised(env_, options_.advertise, listener_->local(), api_, options_.peers);
  const auto at = co_await std::move(asking);
  // Without any network for now, it would be loopback.
  if (at && !at->is_loopback()) move_to(*at);
}

// gossip: what became known, for people (the log), machines (metrics) and the node's other loops.

namespace {

constexpr duration say_refusals_every = std::chrono::minutes(1);
constexpr cluster::state states[] = {cluster::state::alive, cluster::state::suspect,
                                     cluster::state::dead, cluster::state::left};

counter events(metrics_registry& registry, const std::string& what, const std::string& help) {
  return registry.make_counter("oklog_cluster_" + what + "_total", help);
}

}  // namespace

gossip_metrics::gossip_metrics(metrics_registry& r)
    : size(r.make_gauge("oklog_cluster_size",
                        "Number of nodes that this node sees as up, including itself.")),
      score(r.make_gauge("oklog_cluster_health_score",
                         "This node's estimate of its own health, from 0 (healthy) to 7.")),
      news(
          r.make_gauge("oklog_cluster_news_waiting", "Membership updates waiting to be gossiped.")),
      packets_in(events(r, "packets_received", "Gossip datagrams received.")),
      packets_out(events(r, "packets_sent", "Gossip datagrams sent.")),
      bytes_in(events(r, "bytes_received", "Bytes of gossip received.")),
      bytes_out(events(r, "bytes_sent", "Bytes of gossip sent.")),
      not_sent(events(r, "packets_not_sent",
                      "Gossip datagrams that the operating system refused to send.")),
      malformed(events(r, "malformed", "Gossip packets that could not be parsed.")),
      refused_members(events(r, "members_refused",
                             "Nodes that were refused because their address is unreachable or the "
                             "membership table is full.")),
      strangers(events(r, "strangers_refused",
                       "Number of times that a node from another cluster was refused.")),
      probes(events(r, "probes", "Health probes sent to other nodes.")),
      probes_failed(events(r, "probes_failed", "Health probes that received no response.")),
      refutes(events(r, "refutations",
                     "Number of times that this node refuted a report that it was down.")),
      suspicions(
          events(r, "suspicions", "Number of times that a node was suspected of being down.")),
      deaths(events(r, "deaths_declared",
                    "Number of times that this node declared another node down.")),
      stalls(events(r, "stalls", "Number of times that this process stalled.")),
      syncs_equal(r.make_counter("oklog_cluster_syncs_total",
                                 "Full exchanges of the membership table with another node.",
                                 {{"outcome", "equal"}})),
      syncs_full(r.make_counter("oklog_cluster_syncs_total",
                                "Full exchanges of the membership table with another node.",
                                {{"outcome", "exchanged"}})) {
  for (const cluster::state s : states) {
    members.push_back(r.make_gauge("oklog_cluster_members", "Number of other nodes, by state.",
                                   {{"state", std::string(name(s))}}));
  }
  for (std::size_t i = 0; i < cluster::refusal_count; ++i) {
    const auto why = static_cast<cluster::refusal>(i);
    refused.push_back(r.make_counter("oklog_cluster_packets_refused_total",
                                     "Gossip packets that were rejected before parsing, by reason.",
                                     {{"reason", std::string(name(why))}}));
  }
}

void gossip::report(const cluster::event& e) {
  using cluster::change;
  const std::string who = format(e.who);
  const cluster::member_data& d = e.data->data();
  const std::string at = format(d.gossip);
  const std::string role(name(d.role));
  switch (e.what) {
    case change::joined:
      env_.log.info("node joined", {{"member", who}, {"role", role}, {"address", at}});
      break;
    case change::updated:
      env_.log.debug("node updated", {{"member", who}, {"address", at}});
      break;
    case change::suspected:
      env_.log.info("node is not responding", {{"member", who}, {"address", at}});
      break;
    case change::refuted:
      env_.log.info("node is responding again", {{"member", who}, {"address", at}});
      break;
    case change::died:
      env_.log.warn("node is down", {{"member", who}, {"role", role}, {"address", at}});
      break;
    case change::left:
      env_.log.info("node left", {{"member", who}, {"role", role}, {"address", at}});
      break;
    case change::conflict:
      members_.note_twin(env_.clock.boot());
      env_.log.error(
          "another running node has the same ID as this one, probably because a data directory was "
          "copied. Stop one of them, set store_id to a new ULID in the oklog.json file in its "
          "-store.path (or -ingest.path if it has no store), and start it again",
          {{"id", who}, {"address", at}});
      break;
    case change::refused:
      env_.log.warn(
          "refused a node because its address is unreachable or the cluster has too many nodes",
          {{"member", who}, {"address", at}});
      break;
    case change::stranger:
      refuse(e.who, d);
      break;
    case change::adopted:
      take_identity(d);
      break;
    case change::forgotten:
      env_.log.info("removed a node from the list because it has been down for a day",
                    {{"member", who}, {"address", at}});
      break;
  }
}

void gossip::publish() {
  std::vector<cluster::member> all = swim_->members();
  // Until the cluster's ID is decided, the rest of this node keeps using the ID that it had alone.
  if (cluster::identity who = identity_of(all.front().data);
      who.cluster == ulid{} && members_.lone_id() != ulid{}) {
    who.cluster = members_.lone_id();
    set_identity(all.front().data, who);
  }
  members_.set(std::move(all));
  members_.marks().look(members_.all(), env_.clock.boot());
  count();
}

void gossip::count() {
  const cluster::swim_counts& now = swim_->counts();
  const auto add = [](counter& c, std::uint64_t now_at, std::uint64_t before) {
    if (now_at > before) c.add(static_cast<double>(now_at - before));
  };
  add(metrics_.malformed, now.malformed, counted_.malformed);
  add(metrics_.refused_members, now.refused_members, counted_.refused_members);
  add(metrics_.strangers, now.strangers, counted_.strangers);
  add(metrics_.probes, now.probes, counted_.probes);
  add(metrics_.probes_failed, now.probes_failed, counted_.probes_failed);
  add(metrics_.refutes, now.refutes, counted_.refutes);
  add(metrics_.suspicions, now.suspicions, counted_.suspicions);
  add(metrics_.deaths, now.deaths, counted_.deaths);
  add(metrics_.stalls, now.stalls, counted_.stalls);
  add(metrics_.syncs_equal, now.syncs_equal, counted_.syncs_equal);
  add(metrics_.syncs_full, now.syncs_full, counted_.syncs_full);
  counted_ = now;
  for (std::size_t i = 0; i < metrics_.refused.size(); ++i) {
    const auto total = static_cast<double>(guard_->count().refused[i]);
    metrics_.refused[i].add(total - metrics_.refused[i].value());
  }
  metrics_.score.set(swim_->score());
  metrics_.news.set(static_cast<double>(swim_->news_waiting()));
  metrics_.size.set(static_cast<double>(swim_->living()));
  double by_state[4] = {};
  for (const cluster::member& m : members_.all()) {
    if (m.id != swim_->id()) ++by_state[static_cast<std::size_t>(m.state)];
  }
  for (std::size_t i = 0; i < 4; ++i) metrics_.members[i].set(by_state[i]);
}

// Once a minute at most. Who has another key, or a clock that is far off, is never met, and nobody
// would know why. What comes twice is usual.
void gossip::say_refusals() {
  const boot_time now = env_.clock.boot();
  if (now < refusals_again_) return;
  const auto& refused = guard_->count().refused;
  for (std::size_t i = 0; i < refused.size(); ++i) {
    const auto why = static_cast<cluster::refusal>(i);
    if (why == cluster::refusal::replayed || refused[i] == said_refused_[i]) continue;
    env_.log.warn(
        "refused gossip because the sender has a different key or a wrong clock, or is not part of "
        "the cluster",
        {{"reason", name(why)},
         {"packets", refused[i] - said_refused_[i]},
         {"last_from", env::format(refused_from_)}});
    refusals_again_ = now + say_refusals_every;
  }
  said_refused_ = refused;
}

env::awaitable<void> gossip::count_and_log() {
  count();
  say_refusals();
  co_return;
}

// gossip: the seeds of -peer. Their names are resolved and asked again for ever, so that the first
// node started learns of later ones, and a cluster that was restarted with new addresses finds
// itself again.

namespace {

constexpr duration first_pause = std::chrono::milliseconds(250);
constexpr duration missing_pause_max = std::chrono::seconds(5);
constexpr duration pause_max = std::chrono::seconds(30);
constexpr std::size_t places_max = 16;  // of one name

env::awaitable<void> keep_word(env::awaitable<bool> asking, char* out) {
  const bool living = co_await std::move(asking);
  *out = living ? 1 : 0;
}

}  // namespace

bool gossip::is_living(const cluster::address& at) const {
  const cluster::member_table& table = swim_->table();
  for (std::size_t p = 0; p < table.living(); ++p) {
    if (table.at(p).data->data().gossip == at) return true;
  }
  return false;
}

bool gossip::was_living(const cluster::address& at) const {
  const auto& gone = swim_->table().gone();
  return std::any_of(gone.begin(), gone.end(),
                     [&at](const auto& m) { return m.second.data->data().gossip == at; });
}

// A member may be reached at other addresses than its own: behind a balancer, or a forwarded port.
void gossip::note_answer(const cluster::address& at) {
  if (answered_.size() < answered_max && !is_living(at)) answered_.insert(at);
}

// True where all places of the seed lead to living members. A member has one address, its name may
// have two: those of the other family than ours are asked, but not missed.
env::awaitable<bool> gossip::ask_seed(env::address seed) {
  const std::string text = format(seed);
  const auto places = co_await resolve(env_, seed);
  bool& failing = seeds_failing_[text];
  if (!places) {
    if (!failing && places.error().code != errc::cancelled) {
      env_.log.warn("cannot resolve the name of a peer; trying again",
                    {{"peer", text}, {"err", places.error().what}});
    }
    failing = true;
    co_return false;
  }
  failing = false;
  settle_address(*places);  // before anybody there is told of us
  bool living = false;
  bool missed = false;
  for (std::size_t i = 0; i < std::min(places->size(), places_max); ++i) {
    const env::endpoint& place = (*places)[i];
    const auto at = cluster::make_address(place.ip, place.port);
    if (!at) continue;
    const bool lives = is_living(*at);
    // Of a member's own address that member alone is expected, and who is leaving still answers.
    if (lives || was_living(*at)) answered_.erase(*at);
    // Alone, it may be we ourselves who have answered: behind another name, or a balancer.
    const bool leads_to_one =
        selves_.contains(*at) || (answered_.contains(*at) && swim_->living() > 1);
    living |= lives || leads_to_one;
    if (lives) living_seeds_.push_back(*at);
    const bool ourselves = *at == own_.gossip || selves_.contains(*at);
    if (!ourselves && (lives || leads_to_one)) stop_listening();
    missed |= !lives && !leads_to_one && at->is_v4() == own_.gossip.is_v4();
    // The address that we tell others may be on no interface of ours: behind NAT that is right, but
    // it may be another node's. Who answers there knows.
    const bool doubtful =
        *at == own_.gossip && swim_->living() < 2 && is_elsewhere(env_.net, place);
    if (!lives || doubtful) swim_->join(env_.clock.boot(), *at);
  }
  carry_out();
  co_return living && !missed;
}

void gossip::stop_listening() {
  if (!own_.listening) return;
  own_.listening = false;
  swim_->update(env_.clock.boot(), own_);
  carry_out();
  publish();
}

// Where a seed that lived is gone, it is asked again soon: one without peers of its own that comes
// back is alone until somebody does.
env::awaitable<void> gossip::rest_from_seeds(boot_time until) {
  const auto lives = [this](const cluster::address& at) { return is_living(at); };
  while (true) {
    if (!std::all_of(living_seeds_.begin(), living_seeds_.end(), lives)) {
      living_seeds_.clear();
      until = std::min(until, env_.clock.boot() + missing_pause_max);
    }
    const duration left = until - env_.clock.boot();
    const bool stopped = co_await env::is_cancelled();
    if (stopped || left <= duration::zero()) co_return;
    (void)co_await members_.changed().wait_for(left);
  }
}

env::awaitable<void> gossip::seed_loop() {
  duration pause = first_pause;
  std::vector<std::string> unmet = members_.unmet_peers();
  while (true) {
    living_seeds_.clear();
    // At once: a name that nobody resolves keeps no other one waiting.
    std::vector<char> lives(options_.peers.size(), 0);
    std::vector<env::awaitable<void>> questions;
    for (std::size_t i = 0; i < lives.size(); ++i) {
      questions.push_back(keep_word(ask_seed(options_.peers[i]), &lives[i]));
    }
    co_await env::all(env_.loop, std::move(questions));
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    for (std::size_t i = 0; i < lives.size(); ++i) {
      if (lives[i] != 0) std::erase(unmet, format(options_.peers[i]));
    }
    const bool all_living = std::find(lives.begin(), lives.end(), 0) == lives.end();
    members_.set_unmet_peers(unmet);
    const bool alone = swim_->living() < 2;
    // All of them are this node itself: there is nobody else to ask.
    const bool patient = env_.clock.boot() < patient_until_;
    if (!patient) stop_listening();
    if (all_living && alone && !patient) members_.set_doubt("");
    const bool all_well = all_living && !alone && !own_.listening;
    pause = all_well ? pause_max : std::min(2 * pause, missing_pause_max);
    co_await rest_from_seeds(env_.clock.boot() + pause);
  }
}

// gossip: over connections. One request, one answer, each a frame of u32 length and a packet as in
// a datagram.

namespace {

constexpr std::size_t frame_bytes_max = cluster::table_bytes_max + 1024;
constexpr std::size_t serving_max = 128;
constexpr duration serve_limit = std::chrono::seconds(10);
constexpr duration accept_pause = std::chrono::milliseconds(100);

env::awaitable<result<>> read_exactly(env::stream& from, char* out, std::size_t size) {
  while (size > 0) {
    CO_TRY_LET(const std::size_t n, co_await from.read_some(out, size));
    if (n == 0) co_return fail(errc::closed, "the peer closed the connection");
    out += n;
    size -= n;
  }
  co_return result<>{};
}

env::awaitable<result<std::string>> read_frame(env::stream& from) {
  char head[4];
  CO_TRY(co_await read_exactly(from, head, sizeof head));
  const auto size = get_int<std::uint32_t>(head);
  if (size > frame_bytes_max) {
    co_return fail(errc::corruption, "a message of " + std::to_string(size) + " bytes is too long");
  }
  // In pieces: a length alone must not take memory.
  std::string bytes;
  while (bytes.size() < size) {
    const std::size_t had = bytes.size();
    const std::size_t piece = std::min<std::size_t>(size - had, 64 * 1024);
    bytes.resize(had + piece);
    CO_TRY(co_await read_exactly(from, bytes.data() + had, piece));
  }
  co_return std::move(bytes);
}

env::awaitable<result<>> write_frame(env::stream& to, std::string packet) {
  std::string frame;
  put_int(frame, static_cast<std::uint32_t>(packet.size()));
  frame += packet;
  co_return co_await to.write(frame);
}

}  // namespace

env::awaitable<void> gossip::accept_loop() {
  while (true) {
    auto stream = co_await listener_->accept();
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    if (!stream) {
      co_await env_.loop.sleep(accept_pause);
      continue;
    }
    if (serving_ >= serving_max) continue;  // closed: the peer tries again later
    connections_.spawn(serve(std::move(*stream)));
  }
  connections_.stop();
  co_await connections_.join();
}

env::awaitable<void> gossip::serve(std::unique_ptr<env::stream> from) {
  ++serving_;
  auto reading = read_frame(*from);
  const auto request =
      co_await env::with_timeout(env_.loop, serve_limit, "a request", std::move(reading));
  if (request) {
    metrics_.bytes_in.add(static_cast<double>(request->size()));
    const auto opened = guard_->unwrap(env_.clock.now(), *request);
    if (opened) {
      const std::string answer = swim_->answer(env_.clock.boot(), *opened);
      carry_out();
      if (!answer.empty()) {
        const std::string sealed = guard_->wrap(env_.clock.now(), answer);
        metrics_.bytes_out.add(static_cast<double>(sealed.size()));
        auto writing = write_frame(*from, sealed);
        (void)co_await env::with_timeout(env_.loop, serve_limit, "answering", std::move(writing));
      }
    }
  }
  from->close();
  --serving_;
}

env::awaitable<result<std::string>> gossip::exchange(cluster::address to, std::string request) {
  const env::endpoint at{ip_text(to), to.port};
  CO_TRY_LET(const auto stream, co_await env_.net.connect(at));
  std::string sealed = guard_->wrap(env_.clock.now(), request);
  metrics_.bytes_out.add(static_cast<double>(sealed.size()));
  auto writing = write_frame(*stream, std::move(sealed));
  CO_TRY(co_await std::move(writing));
  CO_TRY_LET(const auto answer, co_await read_frame(*stream));
  metrics_.bytes_in.add(static_cast<double>(answer.size()));
  co_return guard_->unwrap(env_.clock.now(), answer);
}

env::awaitable<void> gossip::run_exchange(cluster::exchange what) {
  auto asking = exchange(what.to, std::move(what.bytes));
  const auto answer =
      co_await env::with_timeout(env_.loop, what.limit, "gossip", std::move(asking));
  const bool stopped = co_await env::is_cancelled();
  if (stopped) co_return;
  using failure = cluster::swim::failure;
  const boot_time now = env_.clock.boot();
  bool heard = false;
  if (answer) {
    const std::uint64_t equal = swim_->counts().syncs_equal;
    const bool by_member = swim_->exchanged(now, what.id, failure::none, *answer);
    if (by_member) note_answer(what.to);
    // Another node's table has at least that node in it.
    const bool ourselves = swim_->living() < 2 && swim_->counts().syncs_equal > equal;
    if (ourselves && selves_.size() < answered_max) selves_.insert(what.to);
    heard = by_member && !selves_.contains(what.to);
  } else {
    const bool refused = answer.error().code == errc::unavailable;
    (void)swim_->exchanged(now, what.id, refused ? failure::refused : failure::silent, {});
  }
  carry_out();
  end_call(what.to, heard);
}

past past_of(std::string dir, const roster_keeper* keeper) {
  past p;
  p.dir = std::move(dir);
  if (keeper == nullptr) return p;
  p.has_store = true;
  p.newborn = !keeper->roster().introduced();
  p.introduced = [keeper] { return keeper->roster().introduced(); };
  p.is_member = [keeper](const ulid& id) {
    const auto at = keeper->roster().ingesters().find(id);
    const bool missed = at != keeper->roster().ingesters().end() && !at->second.handed_over;
    return keeper->roster().counts(id) || missed;
  };
  for (const auto& [id, s] : keeper->roster().stores()) {
    p.others = p.others || (id != keeper->store() && p.is_member(id));
  }
  return p;
}

namespace {

// A node that was here before, and lost its disk, is known to be dead by then.
constexpr duration shared_patience = std::chrono::seconds(20);
constexpr duration doubt_window = std::chrono::minutes(2);
constexpr std::uint64_t doubts_usual = 2;  // in one window: a pause, a lost packet
constexpr duration doubt_pause = std::chrono::minutes(10);

}  // namespace

void reach_watch::look(env::environment env, const std::vector<cluster::member>& all,
                       std::uint64_t refuted) {
  if (all.empty()) return;
  const boot_time now = env.clock.boot();
  const cluster::address& ours = all.front().data.gossip;
  const auto twin = std::find_if(all.begin() + 1, all.end(), [&](const cluster::member& m) {
    return in_service(m) && m.data.gossip == ours;
  });
  if (twin == all.end()) {
    shared_since_ = {};
    said_shared_ = false;
  } else if (shared_since_ == boot_time{}) {
    shared_since_ = now;
  } else if (now - shared_since_ >= shared_patience && !std::exchange(said_shared_, true)) {
    env.log.error(
        "this node and another node advertise the same address, so only one of them can be "
        "reached. Check -cluster.advertise-addr on both",
        {{"advertised", format(ours)}, {"member", format(twin->id)}});
  }
  if (now < window_until_) return;
  const std::uint64_t doubts = refuted - refuted_before_;
  refuted_before_ = refuted;
  window_until_ = now + doubt_window;
  if (doubts <= doubts_usual || twin != all.end() || now < quiet_until_) return;
  quiet_until_ = now + doubt_pause;
  env.log.warn(
      "other nodes repeatedly suspect that this node is down. Check that they can reach it at this "
      "address over both UDP and TCP",
      {{"advertised", format(ours)}, {"times", doubts}});
}

}  // namespace oklog::node
