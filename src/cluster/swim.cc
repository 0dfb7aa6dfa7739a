#include "oklog/cluster/swim.h"

#include <algorithm>
#include <numeric>

#include "oklog/base/assert.h"
#include "oklog/cluster/node_name.h"

namespace oklog::cluster {

swim::swim(const rules& r, data_pool& pool, const ulid& id, const member_data& data,
           std::uint64_t incarnation, prng random)
    : rules_(r),
      pool_(pool),
      id_(id),
      incarnation_(incarnation),
      own_(data),
      random_(random),
      seq_(static_cast<std::uint32_t>(random_.next())) {
  view v;
  v.data = pool_.share(id_, own_);
  v.incarnation = incarnation_;
  table_.put(std::move(v));
}

void swim::begin(boot_time now) {
  table_.find(id_)->since = now;
  const auto draw = [this](duration below) {
    return duration(random_.below(static_cast<std::uint64_t>(below.count())));
  };
  next_probe_ = now + draw(rules_.probe_interval);
  // Soon at first: who has just come may not be known to all, nor know all, while news of many who
  // come at once is lost.
  sync_pause_ = rules_.first_sync;
  next_sync_ = now + sync_pause_ + draw(sync_pause_);
}

void swim::acquaint(const std::vector<view>& living) {
  std::vector<view> all;
  all.reserve(living.size() + 1);
  const auto less = [](const view& v, const ulid& id) { return v.data->id() < id; };
  const auto own = std::lower_bound(living.begin(), living.end(), id_, less);
  all.insert(all.end(), living.begin(), own);
  all.push_back(self());
  const bool listed = own != living.end() && own->data->id() == id_;
  all.insert(all.end(), listed ? own + 1 : own, living.end());
  table_.fill(std::move(all));
}

const ulid& swim::id() const {
  return id_;
}
std::uint64_t swim::incarnation() const {
  return incarnation_;
}

// Every input begins here: from the caller's time to the time in which we ran.
boot_time swim::enter(boot_time now) {
  const boot_time due = wake_at();
  if (due != never && now > due + rules_.stall_min) {
    lost_ += now - due;
    table_.age(now - due);
    ++counts_.stalls;
    add_score(1);
    if (probe_) {
      // What it waited for was lost with us. The next one begins at once.
      probe_.reset();
      next_probe_ = now - lost_;
    }
  }
  return now - lost_;
}

boot_time swim::wake_at() const {
  boot_time due = std::min({next_probe_, next_gossip_, next_sync_, suspicions_due_, relays_due_});
  if (probe_) due = std::min(due, probe_->next_step);
  return due == never ? never : due + lost_;
}

void swim::wake(boot_time now) {
  now = enter(now);
  if (now >= suspicions_due_) run_suspicions(now);
  if (now >= relays_due_) run_relays(now);
  if (probe_ && now >= probe_->next_step) advance_probe(now);
  if (now >= next_probe_) begin_probe(now);
  if (now >= next_gossip_) gossip(now);
  if (now >= next_sync_) begin_sync(now);
}

void swim::add_score(int by) {
  const int score = static_cast<int>(score_) + by;
  score_ = static_cast<unsigned>(std::clamp(score, 0, static_cast<int>(rules_.score_max)));
}

void swim::report(change what, const view& v) {
  out.events.push_back({what, v.data->id(), v.data});
}

msg::alive swim::own_news() const {
  return {id_, incarnation_, own_};
}

void swim::spread(boot_time now, const ulid& about, const message& news) {
  news_.put(about, encode(news));
  if (next_gossip_ != never) return;
  const auto spread_over = static_cast<std::uint64_t>(rules_.gossip_interval.count()) / 4;
  const boot_time soon = now + duration(random_.below(spread_over + 1));
  next_gossip_ = std::max(soon, last_gossip_ + rules_.gossip_interval);
}

void swim::send(const address& to, std::string packet, bool with_news) {
  const std::size_t most = rules_.packet_max - rules_.seal_bytes;
  if (with_news && packet.size() < most) {
    news_.take(packet, most - packet.size(), retransmit_limit(rules_, living()));
  }
  ASSERT(packet.size() <= most, "a gossip packet is over its limit");
  out.datagrams.push_back({to, std::move(packet)});
}

// Places in the ring, distinct, without us and `but`.
std::vector<std::size_t> swim::some_members(std::size_t wanted, const ulid& but, bool well_only) {
  std::vector<std::size_t> chosen;
  const auto fits = [&](std::size_t place) {
    const view& v = table_.at(place);
    const ulid& id = v.data->id();
    const bool well = v.state == state::alive && !v.silent;
    return id != id_ && id != but && (well || !well_only) &&
           std::find(chosen.begin(), chosen.end(), place) == chosen.end();
  };
  const std::size_t n = table_.living();
  if (n <= 4 * wanted) {
    std::vector<std::size_t> all;
    for (std::size_t p = 0; p < n; ++p) {
      if (fits(p)) all.push_back(p);
    }
    random_.shuffle(all);
    if (all.size() > wanted) all.resize(wanted);
    return all;
  }
  for (std::size_t tries = 0; tries < 3 * n && chosen.size() < wanted; ++tries) {
    const std::size_t place = random_.below(n);
    if (fits(place)) chosen.push_back(place);
  }
  return chosen;
}

void swim::gossip(boot_time now) {
  next_gossip_ = never;
  if (news_.size() == 0) return;
  std::vector<data_ptr> to;
  for (const std::size_t place : some_members(rules_.gossip_fanout, id_, false)) {
    to.push_back(table_.at(place).data);
  }
  // Whoever was wrongly declared dead has to hear of it.
  std::vector<data_ptr> buried;
  for (const auto& [id, v] : table_.gone()) {
    const bool young = v.state == state::dead && now - v.since < rules_.gossip_to_dead;
    if (young) buried.push_back(v.data);
  }
  if (!buried.empty() && random_.below(2) == 0) to.push_back(buried[random_.below(buried.size())]);
  for (const data_ptr& m : to) {
    if (news_.size() > 0) send(m->data().gossip, encode(msg::intro{id_, m->id()}), true);
  }
  last_gossip_ = now;
  if (to.empty()) {
    news_ = broadcasts();  // nobody to tell: those who come will ask
  } else if (news_.size() > 0) {
    next_gossip_ = now + rules_.gossip_interval;
  }
}

void swim::receive(boot_time now, const address& from, std::string_view bytes) {
  now = enter(now);
  accused_ = false;
  knows_us_ = ulid{};
  bool strange = false;
  const auto read = for_each_message(bytes, [&](const message& m) {
    strange = strange || is_strange(m);
    if (!strange) take(now, from, m);
  });
  if (!read) ++counts_.malformed;
}

void swim::take(boot_time now, const address& from, const message& m) {
  std::visit([&](const auto& of) { on(now, from, of); }, m);
}

void swim::update(boot_time now, const member_data& data) {
  now = enter(now);
  if (data == own_ || leaving_) return;
  own_ = data;
  renew(now);
}

// Everybody is told of own_.
void swim::renew(boot_time now) {
  ++incarnation_;
  view& v = *table_.find(id_);
  v.data = pool_.share(id_, own_);
  v.incarnation = incarnation_;
  spread(now, id_, own_news());
}

void swim::leave(boot_time now, bool kept_records) {
  now = enter(now);
  if (leaving_) return;
  leaving_ = true;
  own_.kept_records = kept_records;
  probe_.reset();
  next_probe_ = next_sync_ = never;
  spread(now, id_, msg::left{own_news()});
}

bool swim::said() const {
  return leaving_ && (living() == 1 || !news_.has(id_));
}

std::vector<member> swim::members() const {
  std::vector<member> all;
  const auto add = [&](const view& v) {
    member m;
    m.id = v.data->id();
    m.data = v.data->data();
    m.state = v.state;
    m.incarnation = v.incarnation;
    m.flaps = v.flaps;
    m.since = v.since + lost_;
    m.score = v.data->id() == id_ ? static_cast<std::uint8_t>(score_) : v.score;
    m.round_trip = std::chrono::microseconds(v.rtt_us);
    all.push_back(std::move(m));
  };
  add(self());
  for (std::size_t p = 0; p < table_.living(); ++p) {
    if (table_.at(p).data->id() != id_) add(table_.at(p));
  }
  for (const auto& [id, v] : table_.gone()) add(v);
  std::sort(all.begin() + 1, all.end(), [](const auto& a, const auto& b) { return a.id < b.id; });
  return all;
}

// swim: probing others, for ourselves and for those who ask.

namespace {

constexpr duration shortest_nack = std::chrono::milliseconds(300);
constexpr std::uint64_t rounds_ahead_max = 1ULL << 32;  // of ours that we believe somebody

std::uint32_t to_ms(duration d) {
  return static_cast<std::uint32_t>(
      std::chrono::duration_cast<std::chrono::milliseconds>(d).count());
}

std::uint64_t mix(std::uint64_t x) {
  x = (x ^ (x >> 30)) * 0xbf58476d1ce4e5b9ULL;
  x = (x ^ (x >> 27)) * 0x94d049bb133111ebULL;
  return x ^ (x >> 31);
}

// The `round`-th offset of a schedule in which every offset from 1 to `others` comes once, in an
// order that changes each time around.
std::uint64_t offset_in(std::uint64_t round, std::uint64_t others) {
  const std::uint64_t turn = mix(round / others + 1);
  std::uint64_t step = turn % others + 1;
  while (std::gcd(step, others) != 1) step = step % others + 1;
  return 1 + (round % others * step + (turn >> 32)) % others;
}

}  // namespace

// All nodes follow one schedule: in round r each probes who stands offset(r) places behind it in
// the ring of ids. Where they agree on ring and round, everybody is probed exactly once a period,
// instead of by chance; where they do not, the choice is as good as a random one. The round is the
// highest that anybody has told, so that it goes up once a period all over the cluster.
std::size_t swim::next_target() {
  const std::size_t n = table_.living();
  round_ = std::max(round_ + 1, seen_round_);
  seen_round_ = round_;
  if (n < 2) return member_table::npos;
  return (table_.place(id_) + offset_in(round_, n - 1)) % n;
}

void swim::begin_probe(boot_time now) {
  if (leaving_) return;
  if (probe_) give_up_probe(now);
  forget_old(now);
  next_probe_ = now + rules_.probe_interval * (score_ + 1);
  const std::size_t place = next_target();
  if (place == member_table::npos) {
    add_score(-1);  // nobody there who could tell us that we are well
    return;
  }
  const view& target = table_.at(place);
  probe p;
  p.target = target.data->id();
  p.seq = ++seq_;
  p.begun = now;
  p.deadline = next_probe_;
  p.wait = ack_wait(target);
  p.next_step = now + p.wait;
  p.tries = 1;
  ++counts_.probes;
  probe_ = std::move(p);
  send_ping(target, probe_->seq);
}

duration swim::ack_wait(const view& v) const {
  const duration usual = v.rtt_us > 0 ? std::chrono::microseconds(v.rtt_us) : typical_rtt_;
  if (usual == duration::zero()) return rules_.ack_wait_max;
  return std::clamp(usual * rules_.rtt_factor, rules_.ack_wait_min, rules_.ack_wait_max);
}

void swim::send_ping(const view& to, std::uint32_t seq) {
  std::string packet;
  // Who is suspected hears of it from everybody who probes it, before anything else.
  const auto accused = suspicions_.find(to.data->id());
  if (accused != suspicions_.end()) put(packet, accusation(to, accused->second));
  put(packet, msg::ping{seq, to.data->id(), id_, round_});
  send(to.data->data().gossip, std::move(packet), true);
}

void swim::advance_probe(boot_time now) {
  const view* target = table_.find(probe_->target);
  if (target == nullptr || table_.place(probe_->target) == member_table::npos) {
    probe_.reset();  // gone meanwhile
    return;
  }
  if (now >= probe_->deadline) {
    give_up_probe(now);
    return;
  }
  if (probe_->tries == 1) ask_for_help(now, *target);
  if (probe_->tries < rules_.direct_tries) {
    ++probe_->tries;
    send_ping(*target, probe_->seq);
    probe_->next_step = std::min(now + probe_->wait, probe_->deadline);
  } else {
    probe_->next_step = probe_->deadline;
  }
}

// With news behind it, which is for that member alone: another node may have its address by now.
std::string swim::introduced(const ulid& to, const message& m) const {
  std::string packet = encode(msg::intro{id_, to});
  put(packet, m);
  return packet;
}

void swim::ask_for_help(boot_time now, const view& target) {
  const duration left = probe_->deadline - now;
  const duration nack_after = std::min(left * 8 / 10, std::max(shortest_nack, 2 * probe_->wait));
  for (const std::size_t place : some_members(rules_.helpers, probe_->target, true)) {
    const view& helper = table_.at(place);
    probe_->asked.push_back(helper.data->id());
    const msg::ping_for request{probe_->seq, probe_->target, id_, to_ms(nack_after)};
    send(helper.data->data().gossip, introduced(helper.data->id(), request), true);
  }
  // Where only datagrams are lost, it must not be called dead.
  start(purpose::ping, target.data->data().gossip,
        encode(msg::ping{probe_->seq, probe_->target, id_, round_}), left);
  probe_->exchange = last_exchange_;
}

void swim::probe_answered(boot_time now) {
  view* v = table_.find(probe_->target);
  if (v != nullptr && probe_->tries == 1) {
    // An answer to a ping that was sent again says nothing about the way.
    const duration rtt = std::max<duration>(now - probe_->begun, std::chrono::microseconds(1));
    const auto us = std::chrono::duration_cast<std::chrono::microseconds>(rtt).count();
    const std::int64_t old = v->rtt_us == 0 ? us : v->rtt_us;
    v->rtt_us = static_cast<std::uint32_t>(std::max<std::int64_t>(1, (7 * old + us) / 8));
    typical_rtt_ = typical_rtt_ == duration::zero() ? rtt : (7 * typical_rtt_ + rtt) / 8;
  }
  probe_.reset();
  add_score(-1);
}

void swim::note_score(const msg::ack& m) {
  view* v = table_.find(m.from);
  if (v != nullptr) v->score = m.score;
}

void swim::hear(const ulid& from) {
  if (view* v = table_.find(from)) v->silent = false;
}

void swim::note_silent(const probe& p) {
  for (const ulid& id : p.asked) {
    view* helper = table_.find(id);
    const bool said_no = std::find(p.nacks.begin(), p.nacks.end(), id) != p.nacks.end();
    if (helper != nullptr && !said_no) helper->silent = true;
  }
}

bool swim::all_say_no() const {
  if (probe_->asked.empty()) return probe_->refused;
  return probe_->nacks.size() == probe_->asked.size();
}

void swim::give_up_probe(boot_time now) {
  const probe p = std::move(*probe_);
  probe_.reset();
  ++counts_.probes_failed;
  // Helpers that did not say no are a sign that it is us who do not hear.
  if (p.asked.empty()) {
    add_score(p.refused ? 0 : 1);
  } else {
    add_score(static_cast<int>(p.asked.size() - p.nacks.size()));
  }
  note_silent(p);
  const view* v = table_.find(p.target);
  if (v == nullptr) return;
  msg::suspect s{p.target, v->incarnation, id_, p.nacks};
  if (s.confirmers.size() > confirmers_max) s.confirmers.resize(confirmers_max);
  on(now, self().data->data().gossip, s);
}

void swim::on(boot_time, const address& from, const msg::ping& m) {
  if (m.target != id_ || leaving_) return;
  hear(m.source);
  if (m.round > seen_round_ && m.round - seen_round_ < rounds_ahead_max) seen_round_ = m.round;
  // The ack comes first, so that a node that does not know its sender ignores the rest.
  std::string packet = encode(msg::ack{m.seq, id_, static_cast<std::uint8_t>(score_)});
  // News is for members alone: whoever claims another's address gets less than was sent.
  const view* source = table_.find(m.source);
  const bool known = source != nullptr && source->data->data().gossip == from;
  if (known && accused_) put(packet, own_news());
  send(from, std::move(packet), known);
}

void swim::on(boot_time now, const address&, const msg::ack& m) {
  hear(m.from);
  if (probe_ && m.seq == probe_->seq && m.from == probe_->target) {
    note_score(m);
    probe_answered(now);
    return;
  }
  const auto at = relays_.find(m.seq);
  if (at == relays_.end() || at->second.target != m.from) return;
  const msg::ack relayed{at->second.origin_seq, m.from, m.score};
  send(at->second.origin, introduced(at->second.asker, relayed), true);
  relays_.erase(at);
}

// The answer goes where the others know the member that asks, wherever the question came from: a
// machine with several networks sends from any of its addresses, and a claimed one gains nothing.
void swim::on(boot_time now, const address&, const msg::ping_for& m) {
  const view* source = table_.find(m.source);
  if (leaving_ || source == nullptr) return;
  hear(m.source);
  const address from = source->data->data().gossip;
  if (m.target == id_ || relays_.size() >= rules_.relays_max) return;
  const std::size_t place = table_.place(m.target);
  if (place == member_table::npos) {
    send(from, introduced(m.source, msg::nack{m.seq, id_}), true);
    return;
  }
  const duration patience = std::chrono::milliseconds(m.nack_after_ms);
  relay r{m.target, m.source, from, m.seq, now + patience / 2, now + patience};
  const std::uint32_t seq = ++seq_;
  send_ping(table_.at(place), seq);
  relays_due_ = std::min(relays_due_, r.again_at);
  relays_.emplace(seq, r);
}

void swim::on(boot_time now, const address&, const msg::nack& m) {
  hear(m.from);
  if (!probe_ || m.seq != probe_->seq) return;
  const auto& asked = probe_->asked;
  auto& nacks = probe_->nacks;
  if (std::find(asked.begin(), asked.end(), m.from) == asked.end()) return;
  if (std::find(nacks.begin(), nacks.end(), m.from) != nacks.end()) return;
  nacks.push_back(m.from);
  if (all_say_no()) give_up_probe(now);
}

void swim::run_relays(boot_time now) {
  relays_due_ = never;
  for (auto at = relays_.begin(); at != relays_.end();) {
    relay& r = at->second;
    if (now >= r.nack_at) {
      send(r.origin, introduced(r.asker, msg::nack{r.origin_seq, id_}), true);
      at = relays_.erase(at);
      continue;
    }
    if (now >= r.again_at) {
      const std::size_t place = table_.place(r.target);
      if (place != member_table::npos) send_ping(table_.at(place), at->first);
      r.again_at = r.nack_at;
    }
    relays_due_ = std::min(relays_due_, r.again_at);
    ++at;
  }
}

// swim: what news does to what we believe. At equal incarnation gone beats suspect beats alive;
// only its owner raises an incarnation.

namespace {

constexpr duration conflict_pause = std::chrono::seconds(5);

// The part of an incarnation that says which start of the process it belongs to.
std::uint64_t life_of(std::uint64_t incarnation) {
  return incarnation >> 16;
}

bool lives(const view& v) {
  return v.state == state::alive || v.state == state::suspect;
}

}  // namespace

// Remembered as a member, by us or by the sender of the packet that is being read. Who has left in
// order may have been given to another cluster since.
bool swim::is_remembered(const ulid& id) const {
  const view* v = table_.find(id);
  const bool remembered = v != nullptr && v->state != state::left;
  return remembered || id == knows_us_ || (known_ && known_(id));
}

// Two clusters stay two (identity.h).
bool swim::is_same_cluster(boot_time now, const msg::alive& m) {
  identity ours = identity_of(own_);
  const identity theirs = identity_of(m.data);
  const cluster_relation how = compare(ours, theirs, is_remembered(m.id));
  if (how == cluster_relation::joins && !leaving_) {
    ours.cluster = theirs.cluster;
    set_identity(own_, ours);
    renew(now);
    report(change::adopted, self());
  }
  if (how != cluster_relation::foreign) return true;
  ++counts_.strangers;
  out.events.push_back({change::stranger, m.id, pool_.share(m.id, m.data)});
  return false;
}

bool swim::may_join(boot_time now, const msg::alive& m) {
  if (!is_same_cluster(now, m)) return false;
  const address& at = m.data.gossip;
  const bool good =
      !unreachable(at) && m.data.api_port != 0 && at.is_loopback() == own_.gossip.is_loopback();
  const bool room = table_.find(m.id) != nullptr || table_.size() < rules_.members_max;
  if (good && room) return true;
  ++counts_.refused_members;
  out.events.push_back({change::refused, m.id, pool_.share(m.id, m.data)});
  return false;
}

void swim::on(boot_time now, const address&, const msg::alive& m) {
  if (m.id == id_) {
    on_own(now, m);
    return;
  }
  view* known = table_.find(m.id);
  if (known != nullptr && m.incarnation <= known->incarnation) return;
  if (!may_join(now, m)) return;
  view v;
  v.data = pool_.share(m.id, m.data);
  v.incarnation = m.incarnation;
  v.since = now;
  change what = change::joined;
  if (known != nullptr) {
    const bool same_life = life_of(known->incarnation) == life_of(m.incarnation);
    const bool moved = known->data->data().gossip != m.data.gossip;
    const bool changed = known->data != v.data;
    v.rtt_us = moved ? 0 : known->rtt_us;
    v.flaps = same_life ? known->flaps : 0;
    if (lives(*known)) {
      // A restart that nobody noticed is a change of its data at most.
      what = changed ? change::updated : change::refuted;
      if (!changed && known->state == state::alive) what = change::forgotten;  // nothing to say
      if (known->state == state::alive) v.since = known->since;
    } else if (same_life && known->state == state::dead) {
      v.flaps = static_cast<std::uint8_t>(std::min(known->flaps + 1, 255));
    }
  }
  end_suspicion(now, m.id);
  const view& put = table_.put(std::move(v));
  if (what != change::forgotten) report(what, put);
  spread(now, m.id, m);
}

// Somebody says that we are alive, and it was not us, or not in this life.
void swim::on_own(boot_time now, const msg::alive& m) {
  if (leaving_ || m.incarnation < incarnation_) return;
  if (m.incarnation == incarnation_ && m.data == own_) return;
  // News of an earlier life is refuted once and gone. If what we refuted is answered by an even
  // higher incarnation, somebody else raises it: another node with our id.
  const bool another = refuted_ != 0 && m.incarnation > refuted_;
  if (another) {
    if (last_conflict_ != boot_time{} && now - last_conflict_ < conflict_pause) return;
    last_conflict_ = now;
    out.events.push_back({change::conflict, id_, pool_.share(id_, m.data)});
  }
  refute(now, m.incarnation);
}

void swim::refute(boot_time now, std::uint64_t accused) {
  incarnation_ = std::max(incarnation_, accused) + 1;
  refuted_ = incarnation_;
  table_.find(id_)->incarnation = incarnation_;
  ++counts_.refutes;
  add_score(1);
  spread(now, id_, own_news());
}

msg::suspect swim::accusation(const view& v, const suspicion& s) const {
  msg::suspect m{v.data->id(), v.incarnation, s.accuser(), s.confirmers()};
  if (m.confirmers.size() > confirmers_max) m.confirmers.resize(confirmers_max);
  return m;
}

void swim::on(boot_time now, const address&, const msg::suspect& m) {
  if (m.id == id_) {
    accused_ = true;
    if (!leaving_ && m.incarnation >= incarnation_) refute(now, m.incarnation);
    return;
  }
  view* v = table_.find(m.id);
  if (v == nullptr || !lives(*v) || m.incarnation < v->incarnation) return;
  const auto known = suspicions_.find(m.id);
  if (known == suspicions_.end()) {
    begin_suspicion(now, *v, m);
    return;
  }
  bool news = known->second.confirm(m.from);
  for (const ulid& c : m.confirmers) news |= known->second.confirm(c);
  if (!news) return;
  spread(now, m.id, accusation(*v, known->second));
  note_suspicions(now);
}

void swim::begin_suspicion(boot_time now, view& v, const msg::suspect& m) {
  const bool forgiven = now - v.since > rules_.flap_memory;
  const unsigned flaps = forgiven || v.state != state::alive ? 0 : v.flaps;
  const unsigned factor = std::min(1U << std::min(flaps, 8U), rules_.flap_factor_max);
  const std::size_t n = living();
  const duration lowest = suspicion_min(rules_, n) * factor;
  const duration highest = lowest * rules_.suspicion_max_mult;
  suspicion s(m.from, now, lowest, highest, confirmations_wanted(rules_, n));
  for (const ulid& c : m.confirmers) (void)s.confirm(c);
  v.state = state::suspect;
  v.incarnation = m.incarnation;
  v.since = now;
  ++counts_.suspicions;
  report(change::suspected, v);
  spread(now, m.id, accusation(v, s));
  suspicions_.emplace(m.id, std::move(s));
  note_suspicions(now);
}

void swim::end_suspicion(boot_time now, const ulid& id) {
  if (suspicions_.erase(id) > 0) note_suspicions(now);
}

// Living members that are not suspected themselves, without an accuser.
std::size_t swim::able_to_confirm() const {
  const std::size_t others = living() - 1;
  return others - std::min(others, suspicions_.size());
}

// What is due already is due now: not to have known it is no stall.
void swim::note_suspicions(boot_time now) {
  suspicions_due_ = never;
  const std::size_t able = able_to_confirm();
  for (const auto& [id, s] : suspicions_) {
    const boot_time end = s.deadline(able);
    const boot_time due = s.asked_again ? end : end - rules_.last_word;
    suspicions_due_ = std::min(suspicions_due_, std::max(due, now));
  }
}

void swim::run_suspicions(boot_time now) {
  std::vector<ulid> given_up;
  const std::size_t able = able_to_confirm();
  for (auto& [id, s] : suspicions_) {
    const view* v = table_.find(id);
    if (now >= s.deadline(able)) {
      given_up.push_back(id);
    } else if (!s.asked_again && now >= s.deadline(able) - rules_.last_word && v != nullptr) {
      // Its refutation may have missed us: it is asked directly before it is declared dead.
      s.asked_again = true;
      send_ping(*v, ++seq_);
    }
  }
  for (const ulid& id : given_up) {
    const view* v = table_.find(id);
    if (v == nullptr) continue;
    ++counts_.deaths;
    on(now, own_.gossip, msg::dead{id, v->incarnation, id_});
  }
  note_suspicions(now);
}

void swim::on(boot_time now, const address&, const msg::dead& m) {
  if (m.id == id_) {
    accused_ = true;
    if (!leaving_ && m.incarnation >= incarnation_) refute(now, m.incarnation);
    return;
  }
  const view* v = table_.find(m.id);
  if (v == nullptr || !lives(*v) || m.incarnation < v->incarnation) return;
  mark_gone(now, *v, state::dead, m.incarnation);
  spread(now, m.id, m);
}

void swim::on(boot_time now, const address&, const msg::left& m) {
  const ulid& id = m.who.id;
  if (id == id_) {
    accused_ = true;
    if (!leaving_ && m.who.incarnation >= incarnation_) refute(now, m.who.incarnation);
    return;
  }
  const view* v = table_.find(id);
  if (v == nullptr || m.who.incarnation < v->incarnation) return;
  if (v->state == state::left && m.who.incarnation == v->incarnation) return;
  view gone = *v;
  gone.data = pool_.share(id, m.who.data);
  mark_gone(now, std::move(gone), state::left, m.who.incarnation);
  spread(now, id, m);
}

void swim::mark_gone(boot_time now, view v, state s, std::uint64_t incarnation) {
  // Flaps that are long past are forgiven here, since `since` is about to say something else.
  if (lives(v) && v.state == state::alive && now - v.since > rules_.flap_memory) v.flaps = 0;
  if (v.silent) add_score(-1);  // it was dead, and we are not deaf
  v.silent = false;
  v.state = s;
  v.incarnation = incarnation;
  v.since = now;
  end_suspicion(now, v.data->id());
  const view& put = table_.put(std::move(v));
  report(s == state::left ? change::left : change::died, put);
}

bool swim::forget(boot_time now, const ulid& id) {
  now = enter(now);
  const view* v = table_.find(id);
  if (v == nullptr || lives(*v)) return false;
  msg::left gone{{id, v->incarnation + 1, v->data->data()}};
  gone.who.data.kept_records = false;
  on(now, address{}, gone);
  return true;
}

// Who left with everything handed over is missed by nobody.
duration swim::memory_of(state s, const member_data& d) const {
  return s == state::left && !d.kept_records ? rules_.left_memory : rules_.dead_memory;
}

void swim::forget_old(boot_time now) {
  std::vector<ulid> old;
  for (const auto& [id, v] : table_.gone()) {
    if (now - v.since > memory_of(v.state, v.data->data())) old.push_back(id);
  }
  for (const ulid& id : old) {
    report(change::forgotten, *table_.find(id));
    table_.forget(id);
  }
}

// swim: whole tables, compared and exchanged over connections. Heals what gossip has missed, tells
// those who join, and brings the two sides of a partition together again.

namespace {

constexpr std::size_t exchanges_max = 64;

std::uint64_t seconds(duration d) {
  return static_cast<std::uint64_t>(
      std::max<std::int64_t>(0, std::chrono::duration_cast<std::chrono::seconds>(d).count()));
}

}  // namespace

void swim::start(purpose what, const address& to, std::string bytes, duration limit) {
  if (exchanges_.size() >= exchanges_max) exchanges_.erase(exchanges_.begin());
  exchanges_.emplace(++last_exchange_, under_way{what, to});
  out.exchanges.push_back({last_exchange_, to, std::move(bytes), limit});
}

std::string swim::sync_request(const ulid* to) const {
  std::string packet = to == nullptr ? std::string() : encode(msg::intro{id_, *to});
  put(packet, own_news());
  put(packet, msg::sync{table_.digest()});
  return packet;
}

void swim::join(boot_time now, const address& seed) {
  now = enter(now);
  if (leaving_) return;
  start(purpose::sync, seed, sync_request(nullptr), rules_.exchange_limit);
}

void swim::look_for(boot_time now, const remembered_member& sought) {
  (void)enter(now);
  if (leaving_) return;
  const view* v = table_.find(sought.id);
  if (v != nullptr && lives(*v) && v->data->data().gossip == sought.gossip) {
    start(purpose::sync, sought.gossip, sync_request(&sought.id), rules_.exchange_limit);
  } else {
    begin_identification(sought);
  }
}

// This request does not say who sends it, so a node of any version responds without changing.
void swim::begin_identification(const remembered_member& sought) {
  start(purpose::identify, sought.gossip, encode(msg::sync{table_.digest()}),
        rules_.exchange_limit);
  exchanges_.at(last_exchange_).sought = sought;
}

// A node that has found others and no longer listens has begun a cluster of its own.
bool swim::replaces(const remembered_member& sought, const member_data& found,
                    bool is_alone) const {
  if (identity_of(found).cluster != ulid{} || !(is_alone || found.listening)) return false;
  if (compare(identity_of(own_), identity_of(found), false) == cluster_relation::foreign) {
    return false;
  }
  const bool is_absent = table_.place(sought.id) == member_table::npos;
  return trusts_new_nodes_ ||
         (is_absent && !sought.name.empty() && node_name_of(found) == sought.name);
}

// Returns true if the other node's table equals ours, which means that it knows this node.
bool swim::take_identification(const remembered_member& sought, std::string_view bytes) {
  std::optional<msg::alive> found;
  bool is_alone = true;
  bool is_equal = false;
  const auto see = [&](const message& m) {
    if (const auto* a = std::get_if<msg::alive>(&m)) found = *a;
    if (const auto* t = std::get_if<msg::table>(&m)) is_alone = t->entries.size() < 2;
    is_equal = is_equal || std::holds_alternative<msg::same>(m);
  };
  if (!for_each_message(bytes, see)) {
    ++counts_.malformed;
    return false;
  }
  if (is_equal) ++counts_.syncs_equal;
  if (!found || leaving_) return is_equal;
  const identity ours = identity_of(own_);
  const identity theirs = identity_of(found->data);
  const view* v = table_.find(found->id);
  const bool has_our_id = ours.cluster != ulid{} && ours.cluster == theirs.cluster &&
                          compare(ours, theirs, false) == cluster_relation::same;
  // A request that names its recipient vouches for it as a member, even if it has another ID.
  const bool is_member = has_our_id || (v != nullptr && v->state != state::left);
  const bool was_member = found->id == sought.id || is_remembered(found->id);
  if (is_member || was_member || replaces(sought, found->data, is_alone)) {
    start(purpose::sync, sought.gossip, sync_request(is_member ? &found->id : nullptr),
          rules_.exchange_limit);
  }
  return false;
}

void swim::begin_sync(boot_time now) {
  next_sync_ = now + sync_pause_;
  sync_pause_ = std::min(2 * sync_pause_, sync_interval(rules_, living()));
  for (const std::size_t place : some_members(1, id_, true)) {
    const view& v = table_.at(place);
    start(purpose::sync, v.data->data().gossip, sync_request(&v.data->id()), rules_.exchange_limit);
  }
  // One of the dead as well: after a partition each side takes the other for dead.
  std::vector<const view*> dead;
  for (const auto& [id, v] : table_.gone()) {
    if (v.state == state::dead) dead.push_back(&v);
  }
  if (dead.empty()) return;
  const auto& absent = *dead[random_.below(dead.size())]->data;
  begin_identification({absent.id(), absent.data().gossip, node_name_of(absent.data())});
}

std::string swim::whole_table(boot_time now) const {
  msg::table t;
  t.entries.reserve(table_.size());
  const auto add = [&](const view& v) {
    const bool is_gone = v.state == state::dead || v.state == state::left;
    t.entries.push_back({v.state,
                         is_gone ? seconds(now - v.since) : 0,
                         {v.data->id(), v.incarnation, v.data->data()}});
  };
  for (std::size_t p = 0; p < table_.living(); ++p) add(table_.at(p));
  for (const auto& [id, v] : table_.gone()) add(v);
  std::string packet;
  put(packet, t);
  return packet;
}

void swim::merge(boot_time now, const msg::table& t) {
  ++counts_.syncs_full;
  for (const msg::entry& e : t.entries) merge(now, e);
}

void swim::merge(boot_time now, const msg::entry& e) {
  const address nowhere;
  const ulid& id = e.who.id;
  const view* v = table_.find(id);
  if (e.state == state::alive || e.state == state::suspect || id == id_) {
    if (id == id_ && e.state != state::alive) {
      on(now, nowhere, msg::suspect{id, e.who.incarnation, ulid{}, {}});
    } else {
      on(now, nowhere, e.who);
      if (e.state == state::suspect) on(now, nowhere, msg::suspect{id, e.who.incarnation, id_, {}});
    }
    return;
  }
  if (v == nullptr) {
    // Known as gone, so that no old news makes it alive; with its age, so that it is forgotten.
    const duration age = std::chrono::seconds(std::min<std::uint64_t>(e.age_s, 1U << 30));
    if (age >= memory_of(e.state, e.who.data) || !may_join(now, e.who)) return;
    view gone;
    gone.data = pool_.share(id, e.who.data);
    gone.incarnation = e.who.incarnation;
    gone.since = now - age;
    gone.state = e.state;
    table_.put(std::move(gone));
  } else if (e.state == state::left) {
    on(now, nowhere, msg::left{e.who});
  } else {
    // It may be our side that is right: it gets the time of a suspect to say so.
    on(now, nowhere, msg::suspect{id, e.who.incarnation, id_, {}});
  }
}

// Returns true if the packet was meant for an unknown node that had this address before (rule K83).
bool swim::is_strange(const message& m) {
  if (const auto* a = std::get_if<msg::ack>(&m)) return table_.find(a->from) == nullptr;
  const auto* p = std::get_if<msg::ping>(&m);
  const auto* i = std::get_if<msg::intro>(&m);
  if (p == nullptr && i == nullptr) return false;
  const ulid& from = p != nullptr ? p->source : i->from;
  const ulid& to = p != nullptr ? p->target : i->to;
  if (to == id_) knows_us_ = from;
  return to != id_ && table_.find(from) == nullptr && table_.find(to) == nullptr;
}

// Who asks begins with itself, and so does who answers: what another cluster knows is not read.
// A stranger hears whom it has reached; one that has come too early comes again.
bool swim::may_speak(boot_time now, const msg::alive& m, std::string& reply) {
  const bool unasked = closed_ && identity_of(own_).cluster == ulid{} && !is_remembered(m.id);
  if (unasked && identity_of(m.data).cluster != ulid{}) return false;
  if (m.id == id_ || is_same_cluster(now, m)) return true;
  put(reply, own_news());
  return false;
}

std::string swim::answer(boot_time now, std::string_view request) {
  now = enter(now);
  std::string reply;
  accused_ = false;
  knows_us_ = ulid{};
  bool strange = false;
  const auto see = [&](const message& m) {
    strange = strange || is_strange(m);
    if (strange) return;
    if (const auto* p = std::get_if<msg::ping>(&m)) {
      if (p->target == id_ && !leaving_)
        put(reply, msg::ack{p->seq, id_, static_cast<std::uint8_t>(score_)});
    } else if (const auto* s = std::get_if<msg::sync>(&m)) {
      const bool equal = s->digest == table_.digest();
      if (equal) ++counts_.syncs_equal;
      reply += equal ? encode(msg::same{})
                     : encode(own_news()) + whole_table(now) + encode(msg::sync{table_.digest()});
    } else if (const auto* t = std::get_if<msg::table>(&m)) {
      merge(now, *t);
      put(reply, msg::done{});
    } else if (const auto* a = std::get_if<msg::alive>(&m)) {
      strange = !may_speak(now, *a, reply);
      if (!strange) on(now, address{}, *a);
    }
  };
  const auto read = for_each_message(request, see);
  if (!read) ++counts_.malformed;
  return read ? reply : std::string();
}

bool swim::exchanged(boot_time now, std::uint64_t id, failure how, std::string_view answer) {
  now = enter(now);
  knows_us_ = ulid{};
  const auto at = exchanges_.find(id);
  if (at == exchanges_.end()) return false;
  const under_way done = at->second;
  exchanges_.erase(at);
  if (done.what == purpose::ping) {
    if (!probe_ || probe_->exchange != id) return false;
    if (how == failure::none) {
      const auto see = [&](const message& m) {
        const auto* a = std::get_if<msg::ack>(&m);
        if (a != nullptr && probe_ && a->seq == probe_->seq && a->from == probe_->target)
          probe_answered(now);
      };
      if (!for_each_message(answer, see)) ++counts_.malformed;
    } else if (how == failure::refused) {
      probe_->refused = true;
      if (all_say_no()) give_up_probe(now);
    }
  } else if (done.what == purpose::identify && how == failure::none) {
    return take_identification(done.sought, answer);
  } else if (done.what == purpose::sync && how == failure::none) {
    return take_sync_answer(now, done.to, answer);
  }
  return done.what == purpose::push && how == failure::none;
}

bool swim::take_sync_answer(boot_time now, const address& to, std::string_view bytes) {
  msg::digest theirs;
  ulid responder;
  bool whole = false;
  bool strange = false;
  const auto see = [&](const message& m) {
    if (strange) return;
    if (const auto* a = std::get_if<msg::alive>(&m)) {
      strange = a->id != id_ && !is_same_cluster(now, *a);
      responder = a->id;
      if (!strange && a->id != id_) on(now, to, *a);
    } else if (const auto* t = std::get_if<msg::table>(&m)) {
      whole = true;
      merge(now, *t);
    } else if (const auto* s = std::get_if<msg::sync>(&m)) {
      theirs = s->digest;
    } else if (std::holds_alternative<msg::same>(m)) {
      ++counts_.syncs_equal;
    }
  };
  if (!for_each_message(bytes, see)) {
    ++counts_.malformed;
    return false;
  }
  // What we know beyond theirs.
  if (whole && theirs != table_.digest()) {
    const std::string intro = responder == ulid{} ? "" : encode(msg::intro{id_, responder});
    start(purpose::push, to, intro + encode(own_news()) + whole_table(now), rules_.exchange_limit);
  }
  return !strange;
}

}  // namespace oklog::cluster
