#include "features/standing/node/cluster_output.h"

#include <algorithm>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "features/standing/node/outputs.h"
#include "features/standing/node/peer_session.h"
#include "oklog/base/text.h"
#include "oklog/env/caller.h"
#include "oklog/env/env.h"
#include "oklog/env/task_group.h"
#include "oklog/env/tls.h"
#include "oklog/output/output.h"
#include "oklog/query/terminal.h"
#include "oklog/sender/session_link.h"

namespace oklog::node {

// Tracks the other cluster's ingesters, including those that are discovered after connecting.
class peer_endpoints {
 public:
  peer_endpoints(env::environment env, std::vector<env::address> named, session::promise ack);

  // Opens a session with the first ingester that accepts, trying failed and busy ingesters last.
  // Returns the error of the last attempt, which is `invalid` if retrying will not help.
  env::awaitable<result<session_ptr>> open();
  // Prefers other ingesters over `place` for the duration of `pause`.
  void avoid(const env::endpoint& place, duration pause);
  bool by_tls() const { return by_tls_; }

 private:
  void learn(const session::welcome& host);
  std::vector<ingester_target> in_order();

  env::environment env_;
  std::vector<env::address> named_;
  bool by_tls_;
  session_greeter greeter_;
  std::map<ulid, ingester_target> learned_;
  std::map<std::string, boot_time> avoided_;    // Maps an address to the end of its back-off.
  std::map<env::endpoint, std::string> names_;  // The addresses of ingesters that have responded.
};

// Authenticates to another cluster with a token from that cluster, if one is configured. This
// cluster's own keys are never used for the connection.
class remote_cluster_caller final : public env::caller {
 public:
  remote_cluster_caller(env::environment env, const output::settings& how);

  // Reads the credential files on first use, and after each rejection or reload(). Error: invalid.
  env::awaitable<result<>> prepare(bool by_tls);

  std::optional<env::tls_start> tls(const env::address& to) override;
  std::optional<env::proof_header> prove(const env::address&, const env::stream&,
                                         const env::outgoing_request&) override {
    return std::nullopt;
  }
  std::string token(const env::address& to, const env::stream& over) override;
  env::awaitable<std::string> refused(unsigned status) override;
  env::awaitable<void> reload() override {
    stale_ = true;
    co_return;
  }
  // Returns true if authentication failed since the last prepare(), so that retrying will not help.
  bool was_refused() const { return !ready_; }

 private:
  struct secrets {
    std::string token;
    std::shared_ptr<const env::tls_keys> keys;
  };
  result<secrets> read(bool by_tls) const;

  env::environment env_;
  std::string token_file_;
  std::string ca_file_;
  secrets known_;
  bool ready_ = false;
  bool stale_ = false;
  bool withheld_ = false;
};

namespace {

using output::refused_record;
using session::reason;

constexpr std::size_t batch_bytes = std::size_t{4} << 20;
constexpr std::uint32_t batch_records = 40'000;
constexpr duration batch_wait = std::chrono::milliseconds(200);
constexpr unsigned batches_at_once = 4;

constexpr std::uint16_t durable_port = 7652;
constexpr std::uint64_t new_for_ms = 60'000;
constexpr std::uint64_t taken_ahead_ms = 300'000;  // How far in the future a timestamp may be.
constexpr std::size_t sessions_at_once = 8;        // The limit for one batch.
constexpr std::size_t idle_sessions_max = 8;
constexpr int failed_rounds_max = 3;

struct cluster_endpoint {
  std::vector<env::address> named;
  session::promise ack = session::promise::durable;
};

result<cluster_endpoint> place_of(const std::string& address, const output::settings& how) {
  cluster_endpoint to;
  const std::string scheme = address.substr(0, 6);
  for (const std::string_view host : split(std::string_view(address).substr(scheme.size()), ',')) {
    TRY_LET(env::address one, env::parse_address(scheme + std::string(host), durable_port));
    to.named.push_back(std::move(one));
  }
  for (const auto& [name, value] : how) {
    if (name == "token.file" || name == "ca.file") continue;
    if (name != "ack") {
      return fail(errc::invalid, "an output to another cluster has no setting " + excerpt(name) +
                                     ". The valid settings are ack, token.file, ca.file");
    }
    if (value != "durable" && value != "replicated") {
      return fail(errc::invalid, "ack must be durable or replicated, not " + excerpt(value));
    }
    if (value == "replicated") to.ack = session::promise::replicated;
  }
  return to;
}

std::string why_not_dated(std::uint64_t ms, const session::nak& no) {
  if (ms >= no.since_ms)
    return "the timestamp is more than five minutes ahead of the other cluster's clock";
  return "the timestamp is before the other cluster's retention cutoff, which is " +
         format_rfc3339(from_unix_ms(static_cast<std::int64_t>(no.since_ms)));
}

// Sends one batch, retrying until each record is either accepted or rejected.
class cluster_batch {
 public:
  using idle_list = std::vector<std::unique_ptr<peer_session>>;

  cluster_batch(env::environment env, peer_endpoints& places, idle_list& idle)
      : env_(env), places_(places), idle_(idle) {}

  env::awaitable<result<std::vector<refused_record>>> deliver(const batch& records, bool again);

 private:
  struct group {
    std::unique_ptr<peer_session> to;
    std::vector<peer_delivery*> blocks;
    result<> ended;
  };

  void add(std::vector<peer_block> blocks, bool again);
  env::awaitable<result<>> round();
  env::awaitable<result<>> assign(peer_delivery* what);
  std::unique_ptr<peer_session> take_idle(const peer_block& block);
  env::awaitable<void> give(group* part);
  result<> sort_out();
  result<> refuse(const peer_delivery& what);
  bool refuse_dates(const peer_delivery& what);
  void refuse_one(const peer_delivery& what);

  env::environment env_;
  peer_endpoints& places_;
  idle_list& idle_;
  std::list<peer_delivery> left_;
  std::list<group> groups_;
  std::vector<refused_record> refused_;
};

void cluster_batch::add(std::vector<peer_block> blocks, bool again) {
  for (peer_block& b : blocks) left_.push_back({std::move(b), again});
}

env::awaitable<result<std::vector<refused_record>>> cluster_batch::deliver(const batch& records,
                                                                           bool again) {
  const auto now_ms = static_cast<std::uint64_t>(unix_ms(env_.clock.now()));
  const auto make = [&] { return make_peer_blocks(records, now_ms - new_for_ms); };
  std::vector<peer_block> blocks = co_await env::offload(env_.loop, make);
  add(std::move(blocks), again);
  for (int failed_rounds = 0; !left_.empty();) {
    const std::size_t before = left_.size();
    const auto done = co_await round();
    if (done) continue;
    const bool some = left_.size() < before;
    failed_rounds = some ? 0 : failed_rounds + 1;
    const bool lasting = done.error().code == errc::invalid || done.error().code == errc::cancelled;
    if (lasting || failed_rounds >= failed_rounds_max) co_return done.error();
  }
  std::sort(refused_.begin(), refused_.end(),
            [](const refused_record& a, const refused_record& b) { return a.number < b.number; });
  co_return std::move(refused_);
}

// Assigns blocks to sessions and sends them, running the sessions in parallel.
env::awaitable<result<>> cluster_batch::round() {
  result<> opened;
  for (peer_delivery& d : left_) {
    opened = co_await assign(&d);
    if (!opened) break;
  }
  std::vector<env::awaitable<void>> tasks;
  for (group& g : groups_) tasks.push_back(give(&g));
  co_await env::all(env_.loop, std::move(tasks));
  for (group& g : groups_) {
    if (!g.ended) {
      places_.avoid(g.to->place(), std::chrono::seconds(1));
      opened = g.ended;
    } else if (g.to->goes_on() && idle_.size() < idle_sessions_max) {
      idle_.push_back(std::move(g.to));
    } else if (g.to->busy() > duration{}) {
      places_.avoid(g.to->place(), g.to->busy());
    }
  }
  groups_.clear();
  CO_TRY(sort_out());
  co_return opened;
}

env::awaitable<result<>> cluster_batch::assign(peer_delivery* what) {
  for (group& g : groups_) {
    if (!g.to->admits(what->block)) continue;
    g.blocks.push_back(what);
    co_return result<>{};
  }
  if (groups_.size() >= sessions_at_once) co_return result<>{};  // Wait for the next round.
  std::unique_ptr<peer_session> to = take_idle(what->block);
  if (!to) {
    CO_TRY_LET(session_ptr link, co_await places_.open());
    to = std::make_unique<peer_session>(env_, std::move(link), what->block.old);
    (void)to->admits(what->block);
  }
  groups_.push_back({std::move(to), {what}, {}});
  co_return result<>{};
}

std::unique_ptr<peer_session> cluster_batch::take_idle(const peer_block& block) {
  std::erase_if(idle_, [](const auto& s) { return !s->goes_on(); });
  const auto found = std::find_if(idle_.begin(), idle_.end(),
                                  [&block](const auto& s) { return s->admits(block); });
  if (found == idle_.end()) return nullptr;
  std::unique_ptr<peer_session> out = std::move(*found);
  idle_.erase(found);
  return out;
}

env::awaitable<void> cluster_batch::give(group* part) {
  part->ended = co_await part->to->give(part->blocks);
}

// Removes accepted and rejected blocks from `left_`, and handles the rejections.
result<> cluster_batch::sort_out() {
  std::list<peer_delivery> answered;
  for (auto d = left_.begin(); d != left_.end();) {
    const auto next = std::next(d);
    if (d->taken || d->no) answered.splice(answered.end(), left_, d);
    d = next;
  }
  for (const peer_delivery& d : answered) {
    if (!d.no) continue;
    TRY(refuse(d));
  }
  return {};
}

result<> cluster_batch::refuse(const peer_delivery& what) {
  const session::nak& no = *what.no;
  const auto is = [&no](reason r) { return no.code == static_cast<unsigned>(r); };
  if (is(reason::forbidden) || is(reason::unauthorized)) {
    return fail(errc::invalid, "the other cluster rejected the lines: " + no.text);
  }
  if (is(reason::unavailable)) {
    add(part_of(what.block, [](std::uint32_t, std::uint64_t) { return true; }), true);
    return fail(errc::unavailable,
                "the other cluster is not accepting lines at the moment: " + no.text);
  }
  if (is(reason::dates) && refuse_dates(what)) return {};
  refuse_one(what);
  return {};
}

// Rejects records with out-of-range timestamps and requeues the rest. Returns false and does
// nothing if all timestamps are in range.
bool cluster_batch::refuse_dates(const peer_delivery& what) {
  const session::nak& no = *what.no;
  const std::uint64_t latest_ms = no.time_ms == 0 ? ulid::ms_max : no.time_ms + taken_ahead_ms;
  const std::size_t before = refused_.size();
  const auto fits = [&](std::uint32_t place, std::uint64_t ms) {
    if (ms >= no.since_ms && ms <= latest_ms) return true;
    refused_.push_back({what.block.numbers[place], why_not_dated(ms, no)});
    return false;
  };
  std::vector<peer_block> others = part_of(what.block, fits);
  if (refused_.size() == before) return false;
  add(std::move(others), what.again);
  return true;
}

// Finds the record that caused the rejection by retrying each half of the block separately.
void cluster_batch::refuse_one(const peer_delivery& what) {
  const std::uint32_t count = what.block.records.records();
  if (count == 1) {
    refused_.push_back({what.block.numbers.front(), what.no->text});
    return;
  }
  const std::uint32_t half = count / 2;
  add(part_of(what.block, [half](std::uint32_t place, std::uint64_t) { return place < half; }),
      what.again);
  add(part_of(what.block, [half](std::uint32_t place, std::uint64_t) { return place >= half; }),
      what.again);
}

class cluster_output final : public output::output {
 public:
  cluster_output(env::environment env, const cluster_endpoint& to,
                 const ::oklog::output::settings& how)
      : self_(env, how), env_(with_self(env, self_)), places_(env_, to.named, to.ack) {}

  ::oklog::output::terms wants() const override {
    return {batch_bytes, batch_records, batch_wait, batches_at_once};
  }

  env::awaitable<result<std::vector<refused_record>>> give(const batch& records) override {
    CO_TRY(co_await self_.prepare(places_.by_tls()));
    cluster_batch one(env_, places_, idle_);
    auto given = co_await one.deliver(records, again_);
    again_ = !given;
    if (!given && self_.was_refused()) given = fail(errc::invalid, given.error().what);
    co_return given;
  }

  env::awaitable<result<>> finish() override {
    idle_.clear();
    co_return result<>{};
  }

 private:
  static env::environment with_self(env::environment env, remote_cluster_caller& self) {
    env.self = &self;
    return env;
  }

  remote_cluster_caller self_;
  env::environment env_;
  peer_endpoints places_;
  cluster_batch::idle_list idle_;
  bool again_ = false;  // True if part of the last batch may already have arrived.
};

}  // namespace

result<> check_cluster_output(const std::string& address, const output::settings& how) {
  TRY(place_of(address, how));
  return {};
}

result<std::unique_ptr<output::output>> open_cluster_output(env::environment env,
                                                            const std::string& address,
                                                            const output::settings& how) {
  TRY_LET(const cluster_endpoint to, place_of(address, how));
  return std::unique_ptr<output::output>(std::make_unique<cluster_output>(env, to, how));
}

namespace {

constexpr std::uint64_t remote_file_bytes_max = std::uint64_t{4} << 20;

std::string file_of(const output::settings& how, const std::string& name) {
  const auto found = how.find(name);
  return found == how.end() ? std::string() : found->second;
}

result<std::string> read_named(env::filesystem& fs, const std::string& name,
                               const std::string& path) {
  if (path.empty()) return std::string();
  auto text = env::read_given_file(fs, path, remote_file_bytes_max);
  if (!text) return fail(errc::invalid, name + ": " + text.error().what);
  return text;
}

}  // namespace

remote_cluster_caller::remote_cluster_caller(env::environment env, const output::settings& how)
    : env_(env), token_file_(file_of(how, "token.file")), ca_file_(file_of(how, "ca.file")) {}

result<remote_cluster_caller::secrets> remote_cluster_caller::read(bool by_tls) const {
  secrets found;
  TRY_LET(found.token, read_named(env_.fs, "token.file", token_file_));
  while (!found.token.empty() && static_cast<unsigned char>(found.token.back()) <= ' ') {
    found.token.pop_back();
  }
  if (!by_tls) return found;
  env::tls_texts pem;
  TRY_LET(pem.ca, read_named(env_.fs, "ca.file", ca_file_));
  auto keys = env::read_tls_keys(pem);
  if (!keys) return with_context("ca.file", keys.error());
  found.keys = std::move(*keys);
  return found;
}

env::awaitable<result<>> remote_cluster_caller::prepare(bool by_tls) {
  if (ready_ && !stale_) co_return result<>{};
  const auto read_all = [this, by_tls] { return read(by_tls); };
  CO_TRY_LET(known_, co_await env::offload(env_.loop, read_all));
  ready_ = true;
  stale_ = false;
  withheld_ = false;
  co_return result<>{};
}

std::optional<env::tls_start> remote_cluster_caller::tls(const env::address& to) {
  if (!to.tls || !known_.keys) return std::nullopt;
  return env::tls_start{known_.keys, to.host, "ca.file"};
}

std::string remote_cluster_caller::token(const env::address&, const env::stream& over) {
  if (known_.token.empty() || env::is_private(over)) return known_.token;
  withheld_ = true;
  return {};
}

// Makes the next session read the credential files again, because they may have changed.
env::awaitable<std::string> remote_cluster_caller::refused(unsigned) {
  ready_ = false;
  if (withheld_) {
    co_return "the token was not sent because the connection is not encrypted. Use tls://";
  }
  if (token_file_.empty())
    co_return "the other cluster requires a token. Set token.file to a file that contains one";
  co_return "the token in " + token_file_ + " was rejected";
}

namespace {

constexpr std::size_t peers_max = 256;
constexpr duration after_failure = std::chrono::seconds(10);

}  // namespace

peer_endpoints::peer_endpoints(env::environment env, std::vector<env::address> named,
                               session::promise ack)
    : env_(env),
      named_(std::move(named)),
      by_tls_(
          std::all_of(named_.begin(), named_.end(), [](const env::address& at) { return at.tls; })),
      greeter_(
          env, ack, true,
          [this](const session::welcome& host, const ingester_target&) {
            learn(host);
            return result<>{};
          },
          [this](const session::welcome& update) { learn(update); }) {}

void peer_endpoints::learn(const session::welcome& host) {
  std::map<ulid, ingester_target> others;
  for (const session::peer& p : host.ingesters) {
    auto at = env::parse_address(p.address, named_.front().port);
    if (!at || (by_tls_ && !p.tls) || others.size() >= peers_max) continue;
    at->tls = by_tls_;
    others.emplace(p.id, ingester_target{*at, p.id});
  }
  learned_ = std::move(others);
}

std::vector<ingester_target> peer_endpoints::in_order() {
  std::vector<ingester_target> all;
  for (const env::address& at : named_) all.push_back({at, std::nullopt});
  for (const auto& [id, target] : learned_) {
    if (std::find(named_.begin(), named_.end(), target.at) == named_.end()) all.push_back(target);
  }
  for (std::size_t i = all.size(); i > 1; --i) {
    std::swap(all[i - 1], all[env_.random.next() % i]);
  }
  const boot_time now = env_.clock.boot();
  std::erase_if(avoided_, [now](const auto& a) { return a.second <= now; });
  std::stable_partition(all.begin(), all.end(), [this](const ingester_target& t) {
    return !avoided_.contains(format(t.at));
  });
  return all;
}

env::awaitable<result<session_ptr>> peer_endpoints::open() {
  error last = fail(errc::unavailable, "no ingester was found in the other cluster");
  for (const ingester_target& target : in_order()) {
    auto opening = greeter_.open(target);
    auto link = co_await std::move(opening);
    if (link) {
      names_[(*link)->place] = format(target.at);
      co_return link;
    }
    last = with_context("no ingester in the other cluster is accepting lines: " + format(target.at),
                        link.error());
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    avoided_[format(target.at)] = env_.clock.boot() + after_failure;
  }
  if (greeter_.met_old_one()) {
    last = fail(
        errc::invalid,
        last.what + ". Upgrade the other cluster to a version that supports acknowledged sessions");
  }
  co_return last;
}

void peer_endpoints::avoid(const env::endpoint& place, duration pause) {
  const auto name = names_.find(place);
  if (name != names_.end()) avoided_[name->second] = env_.clock.boot() + pause;
}

namespace {

bool leads_to_cluster(const std::string& address) {
  return address.starts_with("tcp://") || address.starts_with("tls://");
}

}  // namespace

result<std::unique_ptr<output::output>> open_output(env::environment env,
                                                    const std::string& address,
                                                    const output::settings& how) {
  if (leads_to_cluster(address)) return open_cluster_output(env, address, how);
  return output::open(env, address, how);
}

result<> check_output(const std::string& address, const output::settings& how) {
  if (leads_to_cluster(address)) return check_cluster_output(address, how);
  return output::check(address, how);
}

}  // namespace oklog::node
