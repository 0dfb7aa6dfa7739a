#include "testing/history/history.h"

#include <algorithm>
#include <numeric>

#include "testing/history/agent_claims.h"
#include "testing/history/backups.h"
#include "testing/history/disk_judge.h"
#include "testing/history/dropping_admin.h"
#include "testing/history/erasing_admin.h"
#include "testing/history/fleet.h"
#include "testing/history/investigator.h"
#include "testing/history/keeping_trouble.h"
#include "testing/history/late_lines.h"
#include "testing/history/load.h"
#include "testing/history/long_streams.h"
#include "testing/history/managers.h"
#include "testing/history/on_call_team.h"
#include "testing/history/output_history.h"
#include "testing/history/questions.h"
#include "testing/history/quiet.h"
#include "testing/history/readers.h"
#include "testing/history/refusals.h"
#include "testing/history/rules_oracle.h"
#include "testing/history/status_judge.h"
#include "testing/history/status_oracle.h"
#include "testing/history/takeover_history.h"
#include "testing/history/transfers.h"
#include "testing/history/trouble.h"
#include "testing/history/violation_watch.h"

namespace oklog::history {
namespace {

using namespace std::chrono_literals;

constexpr duration begin_patience = 60s;
constexpr duration quiet_patience = 10min;
constexpr int audited_hours = 4;
constexpr duration audited_patience = 3min;
constexpr duration look_every = 2s;
constexpr duration stream_begins = 3s;
constexpr duration stream_lasts = 12s;
// Less than what a store takes for a jump of the clock.
constexpr duration step_max = 1h - 1s;
constexpr duration between_steps = 65s;  // they look once a minute
constexpr duration giving_patience = 3min;
constexpr duration senders_patience = 20s;
constexpr duration managers_patience = 5min;
// What another ingester may have is dated anew once others have refused it for five minutes.
constexpr duration agents_patience = 8min;
// With rules or a bucket: another hour is skipped after so long, until there is quiet.
constexpr duration keeping_round = 30s;
constexpr int keeping_rounds = 15;
constexpr duration rules_patience = 3min;
constexpr duration losses_patience = 2min;
constexpr int still_rounds = 4;
constexpr int archive_rounds = 8;
constexpr duration readers_patience = 6min;

class history {
 public:
  history(const plan& p, bool print_logs)
      : plan_(p),
        world_(p.seed),
        nodes_(world_, p),
        agents_(world_, nodes_, p, book_),
        managers_(world_, nodes_, agents_, p, tell()),
        refusals_(world_),
        times_(nodes_, p),
        objects_(world_, nodes_, p, book_, times_, out_.keeping, tell()),
        operator_(world_, nodes_, objects_, times_, p, out_.keeping, tell()),
        keeping_trouble_(world_, nodes_, objects_, operator_, p),
        erasures_(world_, nodes_, p, book_, objects_, times_, out_.erasing, tell()),
        disks_(world_, nodes_, p, book_, times_, objects_, erasures_, out_.keeping, tell()),
        claims_(world_, nodes_, disks_, agents_, p, book_, tell()),
        load_(world_, nodes_, disks_, p, book_),
        late_(world_, nodes_, disks_, p, book_, out_.erasing),
        questions_(world_, nodes_, disks_, p, book_, times_, tell()),
        readers_(world_, nodes_, questions_, p, book_, out_.demanding),
        streams_(world_, nodes_, questions_, p, book_, out_.demanding, tell()),
        trouble_(world_, nodes_, agents_, disks_, p),
        remains_(nodes_, p, book_, erasures_),
        backups_(world_, nodes_, disks_, remains_, p, book_, out_.erasing),
        admin_(world_, nodes_, objects_, questions_, erasures_, remains_, p, out_.erasing, tell()),
        quiet_(world_, nodes_, disks_, objects_, questions_, admin_, p),
        status_(world_, nodes_, disks_, objects_, tell()),
        transfers_(world_, nodes_, p, book_, erasures_, trouble_, tell()),
        drops_(world_, nodes_, p, book_),
        senders_(world_.loop()),
        people_(world_.loop()),
        curious_(world_.loop()),
        reading_(world_.loop()),
        alerting_(world_.loop()) {
    world_.print_logs(print_logs);
    if (p.alerts) team_.emplace(world_, nodes_, late_, p, book_, tell());
    if (p.combined) status_oracle_.emplace(parts(), load_);
    if (p.changes_rules) rules_oracle_.emplace(parts());
    if (p.cases) investigator_.emplace(parts());
    trouble_.on_declared_down = [this] {
      ++out_.demanding.brief_splits;
      reading_.spawn(readers_.query_in_burst());
    };
    if (p.keeps) {
      book_.has_expired = [this](const sent_line& line, const ulid& id) {
        return times_.past_time(line.topic, id.ms());
      };
    }
    nodes_.on_leap = [this](duration length) {
      for (std::size_t i = 0; i < agents_.size(); ++i) agents_.host(i).leap_clocks(length);
      if (team_) team_->note_leap();
    };
    nodes_.on_start = [this](std::size_t i) {
      disks_.watch(i);
      erasures_.note_start(i);
      refusals_.watch(nodes_.host(i));
    };
  }
  ~history() {
    for (env::task_group* group : {&senders_, &people_, &curious_, &reading_, &alerting_}) {
      group->stop();
    }
    trouble_.end();
    const auto ended = [this] {
      return senders_.size() + people_.size() + curious_.size() + reading_.size() == 0 &&
             alerting_.size() == 0;
    };
    world_.run_until(ended, 2min);
    (void)agents_.stop_all();
    nodes_.shut_down();
  }

  outcome run() {
    const violation_watch violations(plan_.seed, tell());
    begin();
    if (well() && team_) set_up_alerts();
    if (well()) go_wrong();
    if (well()) calm_down();
    if (well() && team_) check_alerts();
    if (well() && rules_oracle_) run_to_end(rules_oracle_->settle(), "checking the rules");
    if (well() && status_oracle_) run_to_end(status_oracle_->settle(), "checking the status");
    if (well() && plan_.keeps) let_days_pass();
    if (well() && plan_.erases && !plan_.keeps && !plan_.closed) check_nothing_moves();
    if (well() && investigator_) run_to_end(investigator_->settle(), "checking the cases");
    if (well() && status_oracle_) run_status_incident();
    if (well()) live_on();
    if (well() && plan_.fire) burn_and_adopt();
    if (well() && status_oracle_) run_to_end(status_oracle_->settle(), "checking the status");
    if (well() && !agents_.stop_all()) wrong("a forwarder did not stop in order");
    if (well() && !nodes_.stop_all()) wrong("a node did not stop in order");
    return summary();
  }

 private:
  bool well() const { return out_.failure.empty(); }
  void wrong(std::string what) {
    if (!well()) return;
    out_.failure = std::move(what);
    out_.failed_at = world_.elapsed();
  }
  std::function<void(std::string)> tell() {
    return [this](std::string what) { wrong(std::move(what)); };
  }
  participants parts() {
    return {world_,    plan_,      nodes_, book_,    agents_,      disks_, objects_, erasures_,
            operator_, questions_, quiet_, trouble_, out_.tallies, tell(), times_};
  }
  // Ends early where something is found to be wrong.
  bool run_until(const std::function<bool()>& done, duration limit) {
    world_.run_until([&] { return !well() || done(); }, limit);
    return well() && done();
  }
  env::awaitable<void> tend_for_ever() {
    while (true) {
      co_await world_.loop().sleep(1s);
      const bool stopped = co_await env::is_cancelled();
      if (stopped) break;
      nodes_.tend();
      erasures_.look();
      const std::string unsaid = refusals_.unsaid();
      if (!unsaid.empty()) wrong(unsaid);
    }
  }

  void begin();
  void start_clients();
  void fill_archive();
  void grow_lone_node();
  void check_cluster_id(const std::string& expected);
  void run_to_end(env::awaitable<void> task, const std::string& name,
                  duration limit = quiet_patience);
  void set_up_alerts();
  void check_alerts();
  void go_wrong();
  void wait_for_readers();
  void let_the_hour_end();
  bool comes_to_rest();
  void hear_of_losses();
  void calm_down();
  void set_bucket_away(bool away);
  void wait_for_operator();
  void let_days_pass();
  void burn_and_adopt();
  void obey_all();
  void give_all();
  void check_nothing_moves();
  void run_status_incident();
  void live_on();
  env::awaitable<void> check_stream(std::size_t node, std::vector<std::uint64_t> lines);
  env::awaitable<void> send_all(std::vector<std::vector<std::uint64_t>> batches,
                                std::vector<std::size_t> to);
  outcome summary();

  const plan& plan_;
  outcome out_;
  sim::world world_;
  ledger book_;
  fleet nodes_;
  agents agents_;
  managers managers_;
  refusals refusals_;
  keep_times times_;
  bucket_judge objects_;
  keeping_operator operator_;
  keeping_trouble keeping_trouble_;
  erasure_judge erasures_;
  disk_judge disks_;
  agent_claims claims_;
  load load_;
  late_lines late_;
  questions questions_;
  readers readers_;
  long_streams streams_;
  trouble trouble_;
  erased_remains remains_;
  backups backups_;
  erasing_admin admin_;
  quiet quiet_;
  status_judge status_;
  transfers transfers_;
  dropping_admin drops_;
  std::optional<on_call_team> team_;
  std::optional<status_oracle> status_oracle_;
  std::optional<rules_oracle> rules_oracle_;
  std::optional<investigator> investigator_;
  env::task_group senders_;
  env::task_group people_;
  env::task_group curious_;  // those who only ask, where they have to stop early
  env::task_group reading_;  // The tasks of `readers_` and `streams_`.
  env::task_group alerting_;
};

// Nobody sends before all know each other: a store that has never known another one consumes alone,
// and is right to.
void history::begin() {
  nodes_.start_all();
  people_.spawn(tend_for_ever());
  if (plan_.grows) fill_archive();
  const std::string lone_id = objects_.cluster_of(0);
  if (plan_.grows) grow_lone_node();
  people_.spawn(quiet_.look_for_ever(look_every));
  if (!run_until([this] { return quiet_.acquainted(); }, begin_patience)) {
    wrong("the nodes did not get to know each other");
  }
  if (plan_.grows) check_cluster_id(lone_id);
}

void history::start_clients() {
  for (unsigned i = 0; i < plan_.senders; ++i) senders_.spawn(load_.send_for_ever(i));
  if (plan_.late) senders_.spawn(late_.send_for_ever());
  if (plan_.services) senders_.spawn(late_.send_services());
  env::task_group& asking = plan_.closed || plan_.fire ? curious_ : people_;
  asking.spawn(questions_.ask_for_ever());
  asking.spawn(questions_.stream_for_ever());
  reading_.spawn(readers_.run());
}

// Lets the first node run alone until some of its lines are only in the bucket.
void history::fill_archive() {
  start_clients();
  run_until([] { return false; }, 15s);
  const auto has_archive = [this] { return out_.keeping.moved > 0; };
  for (int round = 0; round < archive_rounds && well() && !has_archive(); ++round) {
    nodes_.leap(round == 0 ? 26h : 70min);
    run_until(has_archive, plan_.settings.st.bucket.timing.hold);
  }
  if (objects_.cluster_of(0).empty()) wrong("the lone node has not saved a cluster ID");
  out_.demanding.grown_nodes += has_archive() ? 1 : 0;
}

// Restarts the lone node with peers, as the manual describes. The nodes start in any order, while
// the clients keep sending and querying.
void history::grow_lone_node() {
  prng random(plan_.seed ^ 0x67726f77);
  nodes_.stop(0);
  if (!run_until([this] { return !nodes_.stopping(0); }, begin_patience)) {
    return wrong("the lone node did not stop");
  }
  nodes_.grow();
  std::vector<std::size_t> order(nodes_.size());
  std::iota(order.begin(), order.end(), 0);
  random.shuffle(order);
  for (const std::size_t i : order) {
    nodes_.start(i);
    run_until([] { return false; }, std::chrono::milliseconds(random.below(6000)));
  }
}

// Checks rule B11. From here on, the ordinary checks of results show that the bucket is searched.
void history::check_cluster_id(const std::string& expected) {
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (!cluster::has_store(nodes_.role(i))) continue;
    if (run_until([&] { return objects_.cluster_of(i) == expected; }, begin_patience)) continue;
    wrong("B11: the lone node had the cluster ID " + expected + ", but " + text_of(i) + " has \"" +
          objects_.cluster_of(i) + "\" after the cluster has grown");
  }
}

void history::run_to_end(env::awaitable<void> task, const std::string& name, duration limit) {
  env::task_group running(world_.loop());
  running.spawn(std::move(task));
  const auto ended = [&running] { return running.size() == 0; };
  if (!run_until(ended, limit)) wrong(name + " did not finish");
  running.stop();
  world_.run_until(ended, 1min);
}

void history::set_up_alerts() {
  people_.spawn(team_->serve());
  run_to_end(team_->set_up(), "creating the alert rules");
  alerting_.spawn(team_->work());
}

void history::check_alerts() {
  run_to_end(team_->settle(), "ending the alerts");
  alerting_.stop();
  team_->check(out_.alerting);
}

void history::go_wrong() {
  if (!plan_.grows) start_clients();
  if (plan_.demanding && !plan_.keeps) reading_.spawn(streams_.run());
  env::task_group& asking = plan_.closed || plan_.fire ? curious_ : people_;
  asking.spawn(claims_.ask_for_ever());
  people_.spawn(trouble_.run());
  people_.spawn(status_.look_for_ever(look_every));
  if (status_oracle_) people_.spawn(status_oracle_->run());
  if (rules_oracle_) people_.spawn(rules_oracle_->run());
  if (investigator_) senders_.spawn(investigator_->run());
  people_.spawn(transfers_.serve());
  people_.spawn(transfers_.write_documents());
  people_.spawn(transfers_.look_for_ever(look_every));
  if (plan_.keeps) {
    people_.spawn(keeping_trouble_.run());
    people_.spawn(operator_.work_for_ever());
  }
  if (plan_.erases) {
    for (const fault_event& e : plan_.events) {
      if (e.what == fault::erase) senders_.spawn(admin_.erase(e));
      if (e.what == fault::restore) senders_.spawn(backups_.make_and_restore(e));
    }
    asking.spawn(admin_.read_receipts_for_ever());
  }
  if (plan_.drops) people_.spawn(drops_.run());
  agents_.start();
  if (plan_.managed) {
    people_.spawn(managers_.write_for_ever());
    people_.spawn(managers_.watch_for_ever(look_every));
  }
  run_until([] { return false; }, plan_.trouble);
  load_.stop();
  late_.stop();
  backups_.stop();
  readers_.stop();
  streams_.stop();
  agents_.stop_writing();
}

// Paused readers and open streams outlast the faults, because that is when a gap can be forgotten.
void history::wait_for_readers() {
  if (!run_until([this] { return reading_.size() == 0; }, readers_patience)) {
    wrong("a reader has not finished");
  }
}

// Partitions come to rest when their hour is over: instead of waiting for it, all wall clocks go on
// until it is, also by the one that is behind. It is the hour of the clock that was ever ahead
// most, since records were taken in by it. Stores have to see that no clock has jumped.
void history::let_the_hour_end() {
  if (plan_.keeps) return nodes_.leap(70min);
  const duration newest = disks_.newest_clock().time_since_epoch();
  const duration end = newest - newest % duration(1h) + 1h;
  while (well()) {
    duration left{};
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
      left = std::max(left, end - nodes_.host(i).env().clock.now().time_since_epoch());
    }
    // Clocks that had jumped have just been put right: both together are no jump of an hour.
    const bool jumped = trouble_.happened().contains(fault::jump);
    const duration step = std::min(left + 1s, jumped ? step_max - 10min : step_max);
    for (std::size_t i = 0; i < nodes_.size(); ++i) nodes_.host(i).step_wall_clock(step);
    if (status_oracle_) status_oracle_->note_clock_step(step);
    if (left - step < 10s) return;
    run_until([] { return false; }, between_steps);
  }
}

// In a closed cluster whoever asks leaves lines in the audit, some a minute later, and so does a
// look that finds an answer wanting. They come to rest with their hour: then there is another look.
bool history::comes_to_rest() {
  const auto reached = [this] { return quiet_.reached(); };
  for (int round = 0; plan_.keeps && round < keeping_rounds; ++round) {
    if (run_until(reached, keeping_round)) return true;
    if (!well()) return false;
    let_the_hour_end();
  }
  if (plan_.keeps) return run_until(reached, keeping_round);
  for (int hour = 0; plan_.closed && hour < audited_hours; ++hour) {
    if (run_until(reached, audited_patience)) return true;
    if (!well()) return false;
    let_the_hour_end();
  }
  return run_until(reached, quiet_patience);
}

// An operator gives up only what the status has told of.
void history::hear_of_losses() {
  if (plan_.bucket && plan_.loses_last_copy) {
    objects_.lose_last_copy([this](const ulid& id) { return disks_.only_in_bucket(id); });
  }
  status_.expect_losses_told();
  if (!run_until([this] { return status_.untold().empty(); }, losses_patience)) {
    wrong("R11: " + status_.untold() + ", and the status does not say so");
  }
}

void history::calm_down() {
  trouble_.heal();
  keeping_trouble_.heal();
  operator_.heal();
  if (plan_.bucket_returns_last) set_bucket_away(true);
  transfers_.heal();
  if (team_) team_->heal();
  drops_.heal();
  if (investigator_) investigator_->heal();
  if (status_oracle_) status_oracle_->heal();
  if (rules_oracle_) rules_oracle_->heal();
  if (plan_.closed) curious_.stop();
  agents_.heal();
  if (plan_.managed) obey_all();
  people_.spawn(agents_.look_for_ever(look_every));
  run_until([this] { return senders_.size() == 0; }, senders_patience);
  if (!run_until([this] { return agents_.all_sent(); }, agents_patience)) {
    wrong("not all that forwarders were to send is acknowledged: " + agents_.why_not());
  }
  if (plan_.drops && !run_until([this] { return drops_.done(); }, rules_patience)) {
    wrong("K36: the rules that drop lines cannot be removed");
  }
  if (team_) run_until([this] { return !team_->is_sending(); }, senders_patience);
  wait_for_readers();
  let_the_hour_end();
  hear_of_losses();
  disks_.take_damaged_away();
  if (status_oracle_) status_oracle_->begin_accepting_losses();
  if (status_oracle_ && plan_.runs_remedies) {
    quiet_.begin_again();  // The commands that the status prints must be enough.
  } else {
    operator_.begin_accepting_losses();
    quiet_.forget(trouble_.lost_members());
  }
  quiet_.end_drains(trouble_.drained());
  book_.release_lost();
  const duration healed = world_.elapsed();
  if (!comes_to_rest()) {
    wrong("no quiet within " + format_duration(quiet_patience) + ": " + quiet_.why_not());
  }
  out_.until_quiet = world_.elapsed() - healed;
  give_all();
}

void history::set_bucket_away(bool away) {
  quiet_.set_bucket_away(away);
  away ? nodes_.bucket().host().pause() : nodes_.bucket().host().resume();
}

void history::wait_for_operator() {
  if (!run_until([this] { return operator_.undone().empty(); }, rules_patience)) {
    wrong(operator_.undone());
  }
}

// After more than a day every node trusts its clock again, and shorter times have taken effect.
// Then all that is due must get done.
void history::let_days_pass() {
  if (plan_.bucket) set_bucket_away(false);
  wait_for_operator();
  if (plan_.has(fault::clock_ahead)) run_until([] { return false; }, between_steps);
  objects_.add_neighbour();
  nodes_.leap(26h + 1h * static_cast<int>(world_.random().below(72)));
  quiet_.expect_all_due();
  quiet_.begin_again();
  if (well() && !comes_to_rest()) wrong("no quiet after days have passed: " + quiet_.why_not());
}

// The rules have burned, too. Old lines must be safe before they are written again.
void history::burn_and_adopt() {
  curious_.stop();
  run_until([this] { return curious_.size() == 0; }, senders_patience);
  std::string old_cluster;
  for (std::size_t i = 0; old_cluster.empty(); ++i) old_cluster = objects_.cluster_of(i);
  objects_.accept_losses();
  disks_.note_fire();
  erasures_.note_fire();
  nodes_.burn();
  objects_.burned();
  quiet_.note_new_cluster();
  nodes_.start_all();
  operator_.adopt(old_cluster);
  wait_for_operator();
  for (int i = 0; i < 3; ++i) {
    nodes_.leap(70min);
    run_until([] { return false; }, plan_.settings.st.bucket.timing.hold / 2);
  }
  if (!plan_.closed) people_.spawn(questions_.ask_for_ever());
  operator_.write_rules_again();
  if (well()) let_days_pass();
}

void history::obey_all() {
  const auto& happened = trouble_.happened();
  managers_.heal(happened.contains(fault::wipe) || happened.contains(fault::gone) ||
                 happened.contains(fault::site_wipe));
  if (!run_until([this] { return managers_.settled(); }, managers_patience)) {
    wrong("agents do not do what the documents say: " + managers_.why_not());
  }
}

// Rule E7: no store goes on fetching or rewriting.
void history::check_nothing_moves() {
  const duration round = plan_.settings.st.repair_after + plan_.settings.st.erase_delay;
  for (int tries = 0; tries < still_rounds && well(); ++tries) {
    const std::uint64_t before = disks_.files_written();
    run_until([] { return false; }, round);
    if (disks_.files_written() == before) return;
  }
  wrong("E7: the stores of a quiet cluster go on writing files");
}

// The incident and the recovery from it each have their own time limit.
void history::run_status_incident() {
  run_to_end(status_oracle_->run_incident(), "the incident", 2 * quiet_patience);
}

void history::give_all() {
  transfers_.begin_again();
  if (!run_until([this] { return transfers_.all_given(); }, giving_patience)) {
    wrong("a standing query has not given all: " + transfers_.why_not());
  }
}

env::awaitable<void> history::send_all(std::vector<std::vector<std::uint64_t>> batches,
                                       std::vector<std::size_t> to) {
  prng random(plan_.seed ^ 0x73656e64);
  co_await world_.loop().sleep(stream_begins);
  for (std::size_t i = 0; i < to.size(); ++i) {
    // Connections break in healthy clusters, too.
    world_.net().reset("n" + std::to_string(random.below(nodes_.size())),
                       "n" + std::to_string(random.below(nodes_.size())));
    const bool kept = co_await load_.send_batch(to[i], batches[i], promise::on_disk, random);
    if (!kept) wrong("in a healthy cluster n" + std::to_string(to[i]) + " did not keep a batch");
  }
}

env::awaitable<void> history::check_stream(std::size_t node, std::vector<std::uint64_t> lines) {
  const auto seen = co_await questions_.read_stream(node, stream_lasts);
  for (const std::uint64_t n : lines) {
    const auto times = std::count(seen.begin(), seen.end(), n);
    // Beyond its memory, a stream may repeat lines. long_streams checks that it reports this.
    if (times == 1 || (times > 1 && seen.size() > plan_.settings.stream_memory_max)) continue;
    wrong("the stream of n" + std::to_string(node) + " in a healthy cluster shows \"" +
          book_[n].text.substr(0, 30) + "\" " + std::to_string(times) + " times");
  }
}

// The cluster is well again: what is sent now is kept, streamed once, and found everywhere.
void history::live_on() {
  prng random(plan_.seed ^ 0x63616c6d);
  std::vector<std::vector<std::uint64_t>> batches;
  std::vector<std::size_t> to;
  std::vector<std::uint64_t> lines;
  std::optional<std::size_t> store;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_.gone(i)) continue;
    if (cluster::has_store(nodes_.role(i))) store = i;
    if (!cluster::has_ingest(nodes_.role(i))) continue;
    to.push_back(i);
    batches.push_back(load_.new_batch(5, random));
    lines.insert(lines.end(), batches.back().begin(), batches.back().end());
  }
  env::task_group calm(world_.loop());
  calm.spawn(check_stream(*store, lines));
  calm.spawn(send_all(batches, to));
  run_until([&] { return calm.size() == 0; }, stream_lasts + 1min);
  calm.stop();
  world_.run_until([&] { return calm.size() == 0; }, 1min);
  let_the_hour_end();
  quiet_.begin_again();
  if (well() && !comes_to_rest()) {
    wrong("no quiet after more was sent: " + quiet_.why_not());
  }
  give_all();
}

outcome history::summary() {
  out_.hash = world_.trace_hash();
  out_.events = world_.events();
  out_.simulated = world_.elapsed();
  out_.lines_sent = book_.times_sent();
  out_.lines_kept = book_.kept_lines();
  out_.lines_released = book_.released_lines();
  const answer_figures& a = questions_.figures();
  out_.records_found = a.records;
  out_.full = a.full;
  out_.degraded = a.degraded;
  out_.partial = a.partial;
  out_.none = a.none;
  out_.streams = a.streams;
  out_.commits = disks_.commits();
  out_.pieces_repaired = quiet_.pieces_repaired();
  out_.refusals = refusals_.seen();
  out_.given = transfers_.figures().given;
  out_.given_again = transfers_.figures().again;
  out_.given_elsewhere = transfers_.figures().moves;
  out_.claims = claims_.made();
  out_.orders_written = managers_.figures().written;
  out_.orders_followed = managers_.figures().followed;
  out_.column_histories = plan_.columns ? 1 : 0;
  out_.columnar_blocks = disks_.columnar_blocks();
  out_.templates = disks_.templates();
  out_.service_histories = plan_.services ? 1 : 0;
  out_.service_files = disks_.service_files();
  out_.overlapping_files = disks_.overlapping_files();
  out_.drop_histories = plan_.drops ? 1 : 0;
  out_.lines_dropped = book_.dropped_lines();
  out_.lines_reported_lost = agents_.reported_lost();
  out_.keeping.histories = plan_.keeps ? 1 : 0;
  out_.erasing.histories = plan_.erases ? 1 : 0;
  out_.demanding.histories = plan_.demanding ? 1 : 0;
  out_.demanding.unconfirmed_erasures = erasures_.unconfirmed();
  out_.keeping.searched = a.from_bucket;
  out_.faults = trouble_.happened();
  return out_;
}

}  // namespace

outcome run_history(const plan& p, bool print_logs) {
  if (is_takeover_seed(p.seed)) return run_takeover_history(p, print_logs);
  if (p.outputs) return run_output_history(p, print_logs);
  history h(p, print_logs);
  return h.run();
}

}  // namespace oklog::history
