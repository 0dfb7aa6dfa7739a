#include "node/ingest/ingester.h"

#include <algorithm>
#include <memory>
#include <set>

#include "node/cluster/addresses.h"
#include "node/cluster/new_formats.h"
#include "node/ingest/label_gate.h"
#include "node/ingest/session_updates.h"
#include "node/ingest/shortage.h"
#include "oklog/cluster/node_name.h"
#include "oklog/env/repeat.h"
#include "oklog/env/task_group.h"
#include "oklog/loss/report.h"

namespace oklog::node {

namespace {

constexpr std::size_t read_buffer_bytes = 256 * 1024;
constexpr std::size_t piece_bytes = 1024 * 1024;
constexpr duration expire_every = std::chrono::seconds(1);
constexpr duration look_aside_every = std::chrono::minutes(1);
// What is in memory alone is younger than this, with room to spare.
constexpr duration memory_age_max = std::chrono::minutes(1);
// Between telling one consumer of a segment and telling the next.
constexpr duration turn_gap = std::chrono::milliseconds(10);

std::size_t distinct(std::vector<ulid> stores) {
  std::sort(stores.begin(), stores.end());
  return static_cast<std::size_t>(std::unique(stores.begin(), stores.end()) - stores.begin());
}

error listen_error(const char* flag, const env::endpoint& at, const error& e) {
  return with_context("-" + std::string(flag) + " " + format(at), e);
}

}  // namespace

// Writing: the inbox into the active segment, synced as promised; full or aged segments flushed.

namespace {

constexpr duration rest_max = std::chrono::seconds(1);
constexpr duration rest_min = std::chrono::milliseconds(1);
constexpr int tries_max = 5;

// While it lives, batches are sealed in time: a write may take longer than one may stay open (rule
// K26), and who follows a stream waits for that alone.
class sealing {
 public:
  explicit sealing(ingester& in) : in_(in) { wait(); }

 private:
  void wait() {
    const env::environment& env = in_.environment();
    const duration left = in_.log().inbox().seal_due() - env.clock.boot();
    alarm_ = env.loop.call_after(std::min(left, ingest::batch_age_max), [this] { look(); });
  }
  void look() {
    in_.log().inbox().seal_aged(in_.environment().clock.boot());
    wait();
  }

  ingester& in_;
  std::unique_ptr<env::alarm> alarm_;
};

// A disk that hangs often still reports its free space, so the queue's own jobs are timed too.
template <class Job>
env::awaitable<void> run_on_disk(disk_watch& disk, Job& job) {
  return disk.run_timed([&job] { job.run(); });
}

// One write, if one is due. False where there was nothing to do or it failed.
env::awaitable<bool> write_once(ingester& in, bool everything) {
  const env::environment& env = in.environment();
  auto job = in.log().begin_write(env.clock.now(), env.clock.boot(), everything);
  if (!job) co_return false;
  {
    const sealing meanwhile(in);
    co_await run_on_disk(in.disk(), *job);
  }
  const auto done = in.log().end_write(std::move(*job), env.clock.boot());
  in.progress().notify();
  co_return done.has_value();
}

env::awaitable<bool> flush_once(ingester& in, bool everything) {
  const env::environment& env = in.environment();
  auto job = in.log().begin_flush(env.clock.boot(), everything);
  if (!job) co_return false;
  co_await run_on_disk(in.disk(), *job);
  const auto done = in.log().end_flush(std::move(*job), env.clock.boot());
  in.flushed().notify();
  in.arrived().notify();  // a full segment had held the writer back
  in.progress().notify();
  co_return done.has_value();
}

env::awaitable<void> rest(ingester& in, boot_time until) {
  const duration left = until - in.environment().clock.boot();
  (void)co_await in.arrived().wait_for(std::clamp(left, rest_min, rest_max));
}

env::awaitable<void> write_loop(ingester& in) {
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    const bool wrote = co_await write_once(in, false);
    // Batches are sealed in time also while nothing may be written.
    if (!wrote) co_await rest(in, std::min(in.log().next_due(), in.log().inbox().seal_due()));
  }
}

env::awaitable<void> flush_loop(ingester& in) {
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    const bool flushed = co_await flush_once(in, false);
    if (!flushed) co_await rest(in, in.log().next_due());
  }
}

}  // namespace

env::awaitable<result<>> write_everything(ingester& in) {
  for (int tries = 0; !in.log().drained(); ++tries) {
    if (tries == tries_max) co_return fail(errc::io, "cannot write received lines to disk");
    while (true) {
      const bool go_on = co_await write_once(in, true);
      if (!go_on) break;
      tries = 0;
    }
    while (true) {
      const bool go_on = co_await flush_once(in, true);
      if (!go_on) break;
      tries = 0;
    }
    // A disk that hangs is none that fails: what is under way ends, and with it this wait.
    while (in.log().busy()) (void)co_await in.progress().wait_for(rest_max);
    if (!in.log().drained()) co_await in.environment().loop.sleep(rest_max);
  }
  co_return result<>{};
}

ingester::ingester(env::environment env, const ingest_options& options, metrics_registry& registry,
                   disk_watch& disk, live_feed& live, const membership& members)
    : env_(env),
      options_(options),
      metrics_(registry),
      sessions_(registry),
      book_(env, registry),
      places_(env_, "ingest ports", connections_max, connection_slots::eviction::half_close),
      watched_{&places_},
      refused_senders_(registry.make_counter(
          "oklog_ingest_senders_refused_total",
          "Sender connections that were refused because too many were open.")),
      disk_(disk),
      live_(live),
      members_(members),
      labels_(std::make_unique<label_gate>(env, members)),
      updates_(std::make_unique<session_updates>(env.clock)),
      met_(env),
      old_records_(env, members),
      isolation_(env, members),
      arrived_(env.loop),
      progress_(env.loop),
      flushed_(env.loop),
      committed_(env.loop),
      accepting_(env.loop),
      connections_(env.loop),
      read_buffer_(read_buffer_bytes, '\0'),
      since_(env.clock.boot()) {}

ingester::~ingester() = default;

env::awaitable<result<>> ingester::open() {
  prng random = env_.random.fork();
  auto opened = co_await env::offload(env_.loop, [&] {
    return ingest::ingest_log::open(env_.fs, options_.path, options_.log, metrics_, env_.log,
                                    random, env_.clock.now());
  });
  if (!opened) co_return with_context("-ingest.path " + options_.path, opened.error());
  log_ = std::move(*opened);
  co_await met_.open(log_->directory().path());
  co_await book_.known().open(log_->directory().path());
  log_->inbox().on_sealed([this](const ingest::batch_ptr& b) {
    live_.publish(b, env_.clock.now(), env_.clock.boot());
    isolation_.note_received(*b);
    for (const auto& callback : on_batch_) callback(*b);
  });
  co_return result<>{};
}

result<> ingester::listen() {
  const auto open = [this](const char* flag, const env::endpoint& at,
                           std::unique_ptr<env::listener>& port, bool anywhere) -> result<> {
    if (port) return {};
    auto listening = listen_at(env_, std::string("-") + flag, at, anywhere);
    if (!listening) return listen_error(flag, at, listening.error());
    port = std::move(*listening);
    return {};
  };
  TRY(open("ingest.fast", options_.fast, fast_, options_.fast_anywhere));
  TRY(open("ingest.durable", options_.durable, durable_, options_.durable_anywhere));
  return options_.bulk ? open("ingest.bulk", *options_.bulk, bulk_, false) : result<>{};
}

std::optional<env::endpoint> ingester::bulk_address() const {
  if (!bulk_) return std::nullopt;
  return bulk_->local();
}

std::string ingester::input_name(std::string_view kind, session::promise port) const {
  const std::unique_ptr<env::listener>& at = port == session::promise::fast      ? fast_
                                             : port == session::promise::durable ? durable_
                                                                                 : bulk_;
  return std::string(kind) + (at ? " :" + std::to_string(at->local().port) : "");
}

// A port that would not be found again stays.
void ingester::close_ports() {
  if (options_.fast.port != 0 && !options_.fast_anywhere) fast_.reset();
  if (options_.durable.port != 0 && !options_.durable_anywhere) durable_.reset();
  if (options_.bulk && options_.bulk->port != 0) bulk_.reset();
}

result<> ingester::open_ports() {
  TRY(listen());
  using session::promise;
  for (const promise port : {promise::fast, promise::durable}) {
    book_.note_open(input_name("lines", port));
  }
  book_.name_port(fast_->local().port, input_name("lines", promise::fast));
  book_.name_port(durable_->local().port, input_name("lines", promise::durable));
  if (bulk_) book_.name_port(bulk_->local().port, input_name("lines", promise::replicated));
  accepting_.spawn(accept_senders(*this, *fast_, session::promise::fast, connections_));
  accepting_.spawn(accept_senders(*this, *durable_, session::promise::durable, connections_));
  if (bulk_) {
    accepting_.spawn(accept_senders(*this, *bulk_, session::promise::replicated, connections_));
  }
  return {};
}

void ingester::start(env::task_group& tasks) {
  tasks.spawn(write_loop(*this));
  tasks.spawn(flush_loop(*this));
  looked_aside_at_ = env_.clock.boot();
  tasks.spawn(env::every(env_.loop, expire_every, [this] { return tidy(); }));
  tasks.spawn(isolation_.run());
  tasks.spawn(live_.screen(env_.loop));
}

std::variant<line_sender, http::refusal> ingester::admit(const env::stream& from,
                                                         std::string_view token) {
  if (authorizer_ == nullptr) return line_sender(env_, nullptr, access::anybody());
  const authorizer::sender who{from.remote().ip, from.certified_name(), from.secure(), token};
  auto found = authorizer_->admit(who);
  if (const auto* no = std::get_if<http::refusal>(&found)) return *no;
  return line_sender(env_, authorizer_, std::get<access::principal_ptr>(std::move(found)));
}

bool ingester::write_audit(const std::string& line) {
  if (draining_) {
    env_.log.info("audit", {{"record", line}});
    return true;
  }
  if (!may_read()) return false;
  if (!audit_) {
    ingest::line_origin from;
    from.topic = std::string(audit_topic);
    from.in_session = true;
    std::vector<label> labels{{std::string(host_label), ip_text(members_.self().data.gossip)}};
    from.labels = std::make_shared<const label_set>(std::move(labels));
    const std::uint64_t stream = env_.random.next() & ulid::stream_max;
    audit_ = std::make_unique<ingest::line_source>(log_->inbox(), ingest::modality::fast, stream,
                                                   std::move(from));
  }
  audit_->feed(line + "\n", env_.clock.now(), env_.clock.boot());
  received();
  return true;
}

std::string ingester::refusals() const {
  std::string all;
  for (const connection_slots* p : watched_) {
    const std::string one = p->refusals();
    if (!one.empty()) all += (all.empty() ? "" : "; ") + one;
  }
  return all;
}

void ingester::note_refused(const env::endpoint& sender, session::promise port) {
  refused_senders_.add();
  book_.note_refused(input_name("lines", port), {sender.ip}, "too many senders are connected");
  if (const auto times = refusals_.note(env_.clock.boot())) {
    env_.log.warn("refused a sender because too many are connected",
                  {{"sender", format(sender)}, {"limit", connections_max}, {"times", times}});
  }
}

void ingester::note_session(int change) {
  open_sessions_ += static_cast<std::uint64_t>(static_cast<std::int64_t>(change));
  sessions_.open.set(static_cast<double>(open_sessions_));
}

void ingester::note_fault(const env::endpoint& sender, std::string_view what,
                          std::string_view why) {
  if (const auto times = faults_.note(env_.clock.boot())) {
    env_.log.warn(what, {{"sender", format(sender)}, {"why", why}, {"times", times}});
  }
}

void ingester::received() {
  arrived_at_ = env_.clock.boot();
  arrived_.notify();
}

env::awaitable<void> ingester::drain(duration quiet, duration longest) {
  draining_ = true;
  book_.known().stop();
  accepting_.stop();
  if (fast_) fast_->close();
  if (durable_) durable_->close();
  if (bulk_) bulk_->close();
  co_await accepting_.join();
  for (const idle_sender& s : senders_) s.begin_close();
  // Over a slow link much may still be on its way.
  const boot_time begun = env_.clock.boot();
  while (connections_.size() > 0) {
    const boot_time now = env_.clock.boot();
    // And not waiting for the disk, nor for an answer.
    const bool all_read = senders_.size() == connections_.size() &&
                          std::all_of(senders_.begin(), senders_.end(),
                                      [](const idle_sender& s) { return s.answered(); });
    const bool still = all_read && now - std::max(begun, arrived_at_) >= quiet;
    if (still || now - begun >= longest) break;
    co_await env_.loop.sleep(std::chrono::milliseconds(10));
  }
  connections_.stop();
  co_await connections_.join();
  if (!disk_.full()) co_await book_.known().save_if_due();
}

env::awaitable<result<>> ingester::until_may_read() {
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "stopped");
    if (may_read()) co_return result<>{};
    if (disk_.full()) {
      co_await disk_.changed().wait();
    } else {
      co_await progress_.wait();
    }
  }
}

bool ingester::is_kept(std::uint64_t after, std::uint64_t serial, session::promise as) const {
  if (as == session::promise::fast) return log_->written_through() >= serial;
  if (as == session::promise::durable) return log_->synced_through() >= serial;
  return log_->is_committed(after, serial);
}

env::awaitable<result<>> ingester::until_kept(std::uint64_t after, std::uint64_t serial,
                                              session::promise as) {
  const bool replicated = as == session::promise::replicated;
  if (replicated) log_->hurry(serial);
  while (!is_kept(after, serial, as)) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "stopped");
    if (replicated) {
      // Thousands of pushes may be waiting, so they are not woken by every write. The timeout
      // covers a segment that leaves the queue without a commit, because all its lines were erased.
      (void)co_await committed_.wait_for(rest_max);
    } else {
      co_await progress_.wait();
    }
  }
  if (replicated && log_->fell_short(after, serial)) {
    co_return fail(errc::unavailable, "the lines were stored with too few replicas");
  }
  co_return result<>{};
}

std::string ingester::lacks_stores() const {
  const store_shortage now = shortage_of(members_.all());
  if (!now.lone || now.wanted <= 1) return {};
  return "this cluster has only one store, but the replication factor is " +
         std::to_string(now.wanted) +
         ". Add a store, set -store.segment-replication-factor to 1, or send the lines with -ack "
         "durable or to a different ingest port";
}

env::awaitable<result<ingest::claim>> ingester::next(std::optional<std::uint32_t> shard,
                                                     duration wait) {
  const boot_time until = env_.clock.boot() + wait;
  while (true) {
    auto job = log_->begin_next(env_.clock.boot(), shard);
    if (job) {
      co_await run_on_disk(disk_, *job);
      co_return log_->end_next(std::move(*job));
    }
    const duration left = until - env_.clock.boot();
    if (job.error().code != errc::not_found || left <= duration::zero()) co_return job.error();
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "stopped");
    (void)co_await flushed_.wait_for(left);
  }
}

// One after the other, the one that has waited longest first: were all told at once, all but one
// would ask in vain.
env::awaitable<bool> ingester::waiting(duration wait) {
  const boot_time until = env_.clock.boot() + wait;
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    const boot_time now = env_.clock.boot();
    const bool any = log_->can_claim();
    if (stopped || now >= until) co_return any;
    if (any && now >= next_turn_) break;
    if (any) {
      co_await env_.loop.sleep(std::min(next_turn_, until) - now);
    } else {
      (void)co_await flushed_.wait_for(until - now);
    }
  }
  next_turn_ = env_.clock.boot() + turn_gap;
  co_return true;
}

env::awaitable<result<api::ingest_service::content>> ingester::read(std::string id) {
  auto begun = log_->begin_read(id, env_.clock.boot());
  content answer;
  answer.what = begun.what;
  answer.awaited = begun.awaited;
  if (begun.job) {
    co_await run_on_disk(disk_, *begun.job);
    auto read = log_->end_read(std::move(*begun.job));
    if (!read) co_return read.error();
    answer.of = std::move(*read);
  }
  co_return std::move(answer);
}

env::awaitable<result<std::string>> ingester::read_piece(const ingest::segment_content& of,
                                                         std::uint64_t offset) {
  std::string piece;
  const auto done = co_await env::offload(
      env_.loop, [&] { return ingest::read_content(of, offset, piece_bytes, piece); });
  if (!done) {
    env_.log.error("cannot read a segment that a store requested",
                   {{"segment", of.id}, {"err", done.error().what}});
    co_return done.error();
  }
  co_return std::move(piece);
}

void ingester::keep_reading(const std::string& id, bool done) {
  log_->keep_reading(id, env_.clock.boot(), done);
}

// A store's word is not enough: as many must have it as copies are wanted by any store in service.
// Where only one store has ever been seen, it may make the one copy that it can.
result<> ingester::enough_copies(const std::vector<ulid>& stores) const {
  const std::size_t have = distinct(stores);
  const unsigned wanted = shortage_of(members_.all()).needed();
  if (have >= wanted) return {};
  return fail(errc::conflict, std::to_string(have) + " stores have the segment, but it requires " +
                                  std::to_string(wanted));
}

// What was lost may have been of any age where sources date their records.
cluster::low_water ingester::oldest() const {
  const duration up = env_.clock.boot() - since_;
  const auto now = static_cast<std::uint64_t>(unix_ms(env_.clock.now() - memory_age_max));
  // The node's own count goes on where its -ingest.path is exchanged.
  const bool member = !members_.all().empty();
  const ingest::lost_segments& lost = log_->lost();
  const bool any_age = log_->directory().labels_in_force() && !lost.none();
  const std::uint64_t lost_from = any_age ? 0 : lost.begin_ms();
  return {member ? members_.self().data.starts : log_->directory().starts(),
          static_cast<std::uint64_t>(std::chrono::floor<std::chrono::milliseconds>(up).count()),
          std::min({now, log_->queue().oldest.ms(), lost_from})};
}

cluster::low_water ingester::low_water(const api::store_process& by,
                                       const cluster::low_water& heard) {
  isolation_.note_poll(by.store);
  cluster::low_water is = oldest();
  if (members_.stores_unannounced()) is.ms = 0;  // rule K38
  if (by.store != ulid{}) return old_records_.tell(by, heard, is);
  // An older version goes by a mark for ever, and records of any age may come yet.
  if (log_->directory().labels_in_force()) is.ms = 0;
  return is;
}

std::uint64_t ingester::unclaimed_segments() const {
  const auto queue = log_->queue();
  return queue.segments - queue.pending;
}

result<> ingester::may_claim(cluster::formats reads) const {
  const cluster::formats needed = formats_in_force(log_->directory());
  if (cluster::keeps_up(reads, needed)) return {};
  for (const cluster::member& m : members_.all()) {
    if (!in_service(m) || !has_store(m.data.role) || keeps_up(m, needed)) continue;
    return fail(errc::conflict, "store " + describe_member(m) +
                                    " runs an older version, which would lose some of this "
                                    "segment's data. Upgrade that store");
  }
  return {};
}

bool ingester::renew(const std::string& id) {
  if (log_->judge_commit(id, hash128{}) == ingest::decision::not_found) return false;
  log_->keep_reading(id, env_.clock.boot(), true);
  return true;
}

ulid ingester::member() const {
  return members_.all().empty() ? ulid{} : members_.self().id;
}

env::awaitable<result<ingest::decision>> ingester::commit(std::string id, hash128 hash,
                                                          std::vector<ulid> stores, bool damaged) {
  const ingest::decision may = log_->judge_commit(id, hash);
  if (may != ingest::decision::done) co_return may;
  CO_TRY(enough_copies(stores));
  // A lone store makes the one copy that it can, which is not what a sender was promised.
  const bool all_copies = distinct(std::move(stores)) >= shortage_of(members_.all()).wanted;
  auto begun = log_->begin_commit(id, hash, damaged, all_copies);
  if (begun.job) {
    co_await run_on_disk(disk_, *begun.job);
    (void)log_->end_move(std::move(*begun.job));  // logged there; committed all the same
    progress_.notify();
    committed_.notify();
  }
  co_return begun.what;
}

env::awaitable<result<ingest::decision>> ingester::failed(std::string id) {
  auto begun = log_->begin_failed(id);
  if (begun.job) {
    co_await run_on_disk(disk_, *begun.job);
    (void)log_->end_move(std::move(*begun.job));  // logged there; others may have it all the same
    flushed_.notify();
  }
  co_return begun.what;
}

std::string ingester::segment_state() {
  return log_->segment_state(env_.clock.now(), env_.clock.boot());
}

// A person may have taken something away.
env::awaitable<void> ingester::look_aside() {
  const std::uint64_t version = log_->lost().version();
  const auto look = [this] { return lost_in_quarantine(env_.fs, log_->directory().path()); };
  const auto ids = co_await env::offload(env_.loop, look);
  if (!ids)
    env_.log.warn("cannot list the quarantine in -ingest.path", {{"err", ids.error().what}});
  log_->note_quarantine(ids, version);
}

env::awaitable<void> ingester::tidy() {
  if (auto job = log_->begin_expire(env_.clock.boot())) {
    co_await run_on_disk(disk_, *job);
    (void)log_->end_move(std::move(*job));  // logged and counted there
    flushed_.notify();
  }
  const bool may_pack = !draining_ && !disk_.full();
  if (auto job = may_pack ? log_->begin_pack(env_.clock.boot()) : std::nullopt) {
    co_await run_on_disk(disk_, *job);
    log_->end_pack(std::move(*job), env_.clock.boot());
    flushed_.notify();
  }
  if (may_pack) co_await book_.known().save_if_due();
  if (const double n = metrics_.surplus_topics.value() - surplus_reported_; n > 0) {
    surplus_reported_ += n;
    loss::report(env_, "topics_replaced",
                 {.subject = receive_options().topic,
                  .lines = static_cast<std::uint64_t>(n),
                  .from = env_.clock.now() - expire_every,
                  .values = {{"n", std::to_string(receive_options().topics_an_hour)}}});
  }
  // An admin who has emptied the quarantine expects the problem to end promptly.
  if (!log_->lost().none() || env_.clock.boot() - looked_aside_at_ >= look_aside_every) {
    looked_aside_at_ = env_.clock.boot();
    co_await look_aside();
  }
  co_await met_.look(members_);
  for (connection_slots* p : watched_) p->close_evicted();
}

namespace {

constexpr duration recent = std::chrono::minutes(1);  // no mark is later

}  // namespace

old_records::old_records(env::environment env, const membership& members)
    : env_(env),
      members_(members),
      since_(env.clock.boot()),
      told_before_ms_(recent_ms()),
      told_(env.loop) {}

std::uint64_t old_records::recent_ms() const {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(unix_ms(env_.clock.now() - recent), 0));
}

// An earlier process may have told them something that they still go by.
void old_records::expect_stores() {
  if (env_.clock.boot() - since_ > cluster::mark_forgotten) return;
  for (const cluster::member& m : members_.all()) {
    if (in_service(m) && has_store(m.data.role)) marks_.expect(m.id, since_, told_before_ms_);
  }
}

env::awaitable<result<>> old_records::until_told(std::uint64_t oldest_ms) {
  while (true) {
    if (oldest_ms < recent_ms()) marks_.expect_old(env_.clock.boot());
    expect_stores();
    if (marks_.all_know(oldest_ms, env_.clock.boot())) co_return result<>{};
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "stopped");
    (void)co_await told_.wait_for(cluster::mark_asked_every);
  }
}

cluster::low_water old_records::tell(const api::store_process& by, const cluster::low_water& heard,
                                     const cluster::low_water& is) {
  const cluster::low_water told = marks_.tell(by.store, heard, is, env_.clock.boot(), by.run);
  told_.notify();
  return told;
}

void old_records::release(const api::store_process& by) {
  marks_.release(by.store, by.run, env_.clock.boot());
  told_.notify();
}

namespace {

constexpr duration try_again = std::chrono::minutes(1);
constexpr std::uint64_t bytes_max = 4096;
constexpr const char* sentence =
    "This ingester has seen two stores at once. It hands over what waits here only when a second "
    "store takes it as well, unless -store.segment-replication-factor is 1.\n";

// Who has lost its disk is another member at the same address, where the former one seems to live
// for some seconds.
bool sees_two_stores(const membership& members) {
  std::set<cluster::address> places;
  for (const cluster::member& m : members.all()) {
    if (may_take_pieces(m, members.all()) && in_service(m)) places.insert(m.data.gossip);
  }
  return places.size() > 1;
}

}  // namespace

env::awaitable<void> stores_met::open(std::string dir) {
  dir_ = std::move(dir);
  const std::string path = dir_ + "/" + met_stores_name;
  const auto read = [&] { return env::read_file(env_.fs, path, bytes_max); };
  const auto text = co_await env::offload(env_.loop, read);
  several_ = text || text.error().code != errc::not_found;
  if (!text && several_) {
    env_.log.warn("cannot read whether other stores were known; assuming that they were",
                  {{"err", text.error().what}});
  }
}

env::awaitable<void> stores_met::look(const membership& members) {
  if (several_ || env_.clock.boot() < again_ || !sees_two_stores(members)) co_return;
  const auto write = [&] { return env::write_file(env_.fs, dir_, met_stores_name, sentence); };
  const auto written = co_await env::offload(env_.loop, write);
  several_ = written.has_value();
  if (several_) co_return;
  again_ = env_.clock.boot() + try_again;
  env_.log.warn("cannot record that other stores are known; will try again",
                {{"err", written.error().what}});
}

}  // namespace oklog::node
