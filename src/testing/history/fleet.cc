#include "testing/history/fleet.h"

#include <algorithm>

#include "features/bucket/names.h"
#include "oklog/access/token.h"
#include "oklog/base/prng.h"
#include "testing/sim/tls_random.h"

namespace oklog::history {

namespace {

constexpr duration stop_patience = std::chrono::minutes(3);
constexpr std::uint64_t reply_bytes_max = 16 * 1024 * 1024;
constexpr std::size_t slow_reader_window = 256;

}  // namespace

fleet::fleet(sim::world& world, const plan& p)
    : world_(world),
      plan_(p),
      client_(&world.add_host("client")),
      asker_(p.erases ? &world.add_host("admin") : client_),
      alone_(p.grows),
      living_(world.loop()) {
  if (p.closed) admission_.emplace(p.seed, p.tls);
  for (const cluster::role r : p.roles) add(r);
  for (std::size_t i = 1; alone_ && i < size(); ++i) give_up(i);
  if (p.demanding) {
    slow_reader_ = &world.add_host("reader");
    world.net().set_window(slow_reader_->name(), slow_reader_window);
  }
  if (!p.bucket) return;
  bucket_.emplace(world);
  bucket_->host().step_wall_clock(p.wall_begins);
  if (p.seed % 4 == 0) bucket_->faults().page_keys = 20;
}

void fleet::shut_down() {
  for (machine& m : machines_) {
    if (m.host->paused()) m.host->resume();
    if (m.now) m.now->process->stop();
  }
  const auto ended = [this] { return living_.size() == 0; };
  if (!world_.run_until(ended, stop_patience)) {
    living_.stop();
    world_.run_until(ended, stop_patience);
  }
}

std::size_t fleet::add(cluster::role role) {
  const std::size_t i = machines_.size();
  sim::host& h = world_.add_host("n" + std::to_string(i));
  h.step_wall_clock(plan_.wall_begins + leapt_);
  if (!plan_.skews.empty()) h.step_wall_clock(plan_.skews[i % plan_.skews.size()]);
  h.kill();  // no process yet
  machine m{&h, role, nullptr};
  machines_.push_back(std::move(m));
  return i;
}

unsigned fleet::factor(std::size_t i) const {
  if (!plan_.factors_differ || i == 0) return plan_.factor;
  prng random(plan_.seed * 1009 + i * 101 + machines_[i].starts);
  return 1 + static_cast<unsigned>(random.below(plan_.factor));
}

// In a fifth of the histories the second machine moves at each start.
std::string fleet::site(std::size_t i) const {
  if (plan_.sites == 0) return "";
  const unsigned moves = i == 1 && plan_.seed % 5 == 0 ? machines_[i].starts - 1 : 0;
  return "site" + std::to_string((i + moves) % plan_.sites);
}

// One store that is off stops all, so that is rare.
std::optional<bool> fleet::columns_flag(std::size_t i) const {
  prng random(plan_.seed * 1013 + i * 103 + machines_[i].starts);
  if (machines_[i].starts > 1 && random.chance(1, 8)) return false;
  if (random.chance(1, machines_[i].starts > 1 ? 2 : 4)) return true;
  return std::nullopt;
}

node::config fleet::config_of(std::size_t i) {
  const machine& m = machines_[i];
  node::config c = plan_.settings;
  c.st.replication_factor = static_cast<std::uint8_t>(factor(i));
  c.st.disabled_shortcuts = plan_.disabled_shortcuts(i);
  c.ingest = cluster::has_ingest(m.role);
  c.store = cluster::has_store(m.role);
  if (c.store && !older(i)) c.site = site(i);
  if (bucket_ && c.store && !older(i)) {
    bucket::client_options& client = c.st.bucket.client;
    client.where = {sim::s3_server::bucket, std::string(bucket_prefix)};
    client.endpoint = bucket_->endpoint();
    client.host_style = false;
    client.keys = {sim::s3_server::key_id, sim::s3_server::secret, ""};
  }
  if (older(i)) {
    const cluster::formats newer = cluster::classes_format | cluster::bucket_format |
                                   cluster::erasure_format | cluster::services_format;
    c.reads = plan_.keeps || plan_.combined ? c.reads & ~newer : cluster::labels_format;
    if (plan_.combined) {
      c.reads &= ~(cluster::columns_format | cluster::cases_format | cluster::sites_format |
                   cluster::closed_ranges_format | cluster::slices_format | cluster::drop_format);
    }
  } else if (plan_.columns && c.store) {
    c.st.columns = columns_flag(i);
    c.st.templates = plan_.templates && (plan_.seed + i + m.starts) % 8 != 0;
    templates_asked_for_ |= c.st.columns.value_or(false) && c.st.templates;
    columns_asked_for_ |= c.st.columns.value_or(false);
  }
  const std::size_t peers = plan_.one_peer ? 1 : plan_.roles.size();
  for (std::size_t peer = 0; peer < peers && !alone_; ++peer) {
    c.gossip.peers.push_back({"n" + std::to_string(peer), 7659, env::lookup_kind::system});
  }
  if (admission_) admission_->equip(*m.host, c);
  return c;
}

bool fleet::serves(std::size_t i) const {
  const machine& m = machines_[i];
  return m.now && m.now->process->ready() && !m.now->code && m.host->alive();
}

std::optional<std::size_t> fleet::some_store(prng& random) const {
  std::vector<std::size_t> all;
  for (std::size_t i = 0; i < size(); ++i) {
    if (cluster::has_store(role(i)) && serves(i)) all.push_back(i);
  }
  if (all.empty()) return std::nullopt;
  return all[random.below(all.size())];
}

env::awaitable<void> fleet::live(std::shared_ptr<life> l) {
  l->code = co_await l->process->run();
}

void fleet::start(std::size_t i) {
  machine& m = machines_[i];
  m.away = m.gone;
  if (m.gone || m.now) return;
  if (!m.host->alive()) m.host->start();
  if (on_start) on_start(i);
  m.now = std::make_shared<life>();
  ++m.starts;
  m.now->process = std::make_unique<node::process>(m.host->env(), config_of(i));
  living_.spawn(live(m.now));
}

void fleet::end_life(machine& m) {
  if (m.now && m.away) ++m.broken_stops;
  m.away = true;
  if (!m.now) return;
  m.now->process->stop();
  m.now = nullptr;  // it lives on until it knows that it is dead
}

void fleet::crash(std::size_t i) {
  machine& m = machines_[i];
  if (m.host->alive()) m.host->crash();
  end_life(m);
}

bool fleet::has_crashed(std::size_t i) {
  machine& m = machines_[i];
  if (!m.now || m.host->alive()) return false;
  end_life(m);
  return true;
}

void fleet::kill(std::size_t i) {
  machine& m = machines_[i];
  if (m.host->alive()) m.host->kill();
  end_life(m);
}

void fleet::stop(std::size_t i) {
  machine& m = machines_[i];
  if (!m.now) return;
  m.now->process->stop();
  m.away = true;
  m.has_left = true;
}

void fleet::tend() {
  for (std::size_t i = 0; i < machines_.size(); ++i) {
    machine& m = machines_[i];
    if (!m.now || !m.now->code) continue;
    m.now.reset();
    if (!m.away) start(i);
  }
}

void fleet::start_all() {
  for (std::size_t i = 0; i < machines_.size(); ++i) start(i);
}

bool fleet::stop_all() {
  std::vector<std::shared_ptr<life>> lives;
  for (machine& m : machines_) {
    if (!m.now) continue;
    m.now->process->stop();
    m.away = true;
    lives.push_back(m.now);
  }
  const auto ended = [&] {
    return std::all_of(lives.begin(), lives.end(),
                       [](const auto& l) { return l->code.has_value(); });
  };
  const bool in_time = world_.run_until(ended, stop_patience);
  return in_time &&
         std::all_of(lives.begin(), lives.end(), [](const auto& l) { return *l->code == 0; });
}

void fleet::grow() {
  alone_ = false;
  for (machine& m : machines_) m.gone = false;
}

void fleet::burn() {
  for (std::size_t i = 0; i < machines_.size(); ++i) {
    crash(i);
    host(i).lose_disk();
    machines_[i].gone = false;
  }
}

void fleet::leap(duration d) {
  if (on_leap) on_leap(d);
  leapt_ += d;
  client_->leap_clocks(d);
  if (bucket_) bucket_->host().leap_clocks(d);
  for (const machine& m : machines_) m.host->leap_clocks(d);
  client_->env().log.info("leap", {{"by", format_duration(d)}, {"to", format_rfc3339(now())}});
}

bool fleet::overdue(std::uint64_t window, duration d) const {
  return now() - bucket::start_of_window(window + 1) > d + std::chrono::hours(1);
}

bool fleet::list_overdue(std::uint64_t window) const {
  const std::uint64_t last = (bucket::day_of(window) + 1) * bucket::windows_in_day - 1;
  return overdue(last, plan_.settings.st.bucket.timing.list_after);
}

env::environment fleet::person() {
  return person(*client_);
}

env::environment fleet::person(sim::host& at) {
  env::environment env = at.env();
  if (admission_) env.self = &*admission_;
  return env;
}

std::string fleet::url(std::size_t i, const std::string& target) const {
  return http::url_of(host(i).ip() + ":7650", target);
}

static env::awaitable<result<reply>> exchange(env::environment env, http::client_request what,
                                              duration pause = {}) {
  http::client client(env);
  CO_TRY_LET(auto answer, co_await client.send(std::move(what)));
  if (pause > duration()) co_await env.loop.sleep(pause);
  reply r;
  CO_TRY_LET(r.body, co_await answer.read_all(reply_bytes_max));
  r.status = answer.status();
  r.trailers = answer.trailers();
  r.headers = answer.headers();
  co_return r;
}

env::awaitable<reply> fleet::ask(http::method how, std::string url, duration limit) {
  http::client_request what;
  what.method = how;
  what.url = std::move(url);
  co_return co_await ask(std::move(what), limit);
}

env::awaitable<reply> fleet::ask(http::client_request what, duration limit) {
  return ask_from(*asker_, std::move(what), limit);
}

env::awaitable<reply> fleet::ask_from(sim::host& client, http::client_request request,
                                      duration limit) {
  auto asking = exchange(person(client), std::move(request));
  auto got = co_await env::with_timeout(world_.loop(), limit, "asking", std::move(asking));
  if (!got) co_return reply{};
  co_return std::move(*got);
}

env::awaitable<reply> fleet::ask_slowly(std::string url, duration pause, duration limit) {
  http::client_request request;
  request.url = std::move(url);
  auto asking = exchange(person(*slow_reader_), std::move(request), pause);
  auto got = co_await env::with_timeout(world_.loop(), pause + limit, "asking", std::move(asking));
  if (!got) co_return reply{};
  co_return std::move(*got);
}

namespace {

constexpr const char* keyring_file = "/etc/oklog/keyring";
constexpr const char* access_file = "/etc/oklog/access";

// 32 bytes in base64.
std::string draw_key(prng& random) {
  constexpr std::string_view digits =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  std::string key;
  while (key.size() < 42) key += digits[random.below(digits.size())];
  return key + "A=\n";  // of the last digit only four bits count
}

// Valid whatever a clock says.
env::tls_subject subject(std::string name, std::vector<std::string> hosts) {
  env::tls_subject who;
  who.name = std::move(name);
  who.hosts = std::move(hosts);
  who.begins = wall_time(std::chrono::hours(24));
  who.expires = parse_rfc3339("2049-01-01T00:00:00Z").value();
  return who;
}

}  // namespace

admission::admission(std::uint64_t seed, bool tls) {
  prng random(seed ^ 0x61636365);
  keyring_ = draw_key(random);
  access::token_seed bytes;
  for (auto& b : bytes) b = static_cast<std::uint8_t>(random.below(256));
  token_ = access::make_token(bytes);
  if (!tls) return;
  sim::seed_tls(seed);
  authority_ = env::make_authority(subject("authority", {})).value();
}

void admission::equip(sim::host& machine, node::config& c) {
  machine.disk().plant_file(keyring_file, keyring_);
  machine.disk().plant_file(access_file, "people  admin  *  " + access::token_hash(token_) +
                                             "\nsenders  write  *  from:10.0.0.0/8\n");
  c.gossip.keyring = keyring_file;
  c.gossip.encrypt = cluster::encrypt_mode::off;  // a seal bears no clock that is wrong by minutes
  c.access.file = access_file;
  if (authority_) certify(machine, c);
}

void admission::certify(sim::host& machine, node::config& c) {
  auto at = certified_.find(machine.name());
  if (at == certified_.end()) {
    const auto who = subject(machine.name(), {machine.name(), machine.ip()});
    at = certified_.emplace(machine.name(), env::issue_certificate(*authority_, who).value()).first;
  }
  c.tls.cert = "/etc/oklog/tls.crt";
  c.tls.key = "/etc/oklog/tls.key";
  c.tls.ca = "/etc/oklog/ca.crt";
  machine.disk().plant_file(c.tls.cert, at->second.cert);
  machine.disk().plant_file(c.tls.key, at->second.key);
  machine.disk().plant_file(c.tls.ca, authority_->cert);
}

std::optional<env::tls_start> admission::tls(const env::address&) {
  return std::nullopt;
}

std::optional<env::proof_header> admission::prove(const env::address&, const env::stream&,
                                                  const env::outgoing_request&) {
  return env::proof_header{"Authorization", "Bearer " + token_};
}

std::string admission::token(const env::address&, const env::stream&) {
  return token_;
}

}  // namespace oklog::history
