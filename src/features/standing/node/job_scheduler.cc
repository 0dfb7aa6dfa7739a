#include "features/standing/node/job_scheduler.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>

#include "features/standing/alert_rule.h"
#include "features/standing/node/old_nodes.h"
#include "features/standing/only_topic.h"
#include "oklog/base/invariant.h"
#include "oklog/base/json.h"
#include "oklog/env/clock_steps.h"
#include "oklog/env/env.h"
#include "oklog/store/placement.h"

namespace oklog::node {

// Runs and restarts one job on the event loop thread, and maintains its metrics and status.
class job_runner {
 public:
  // `ended` and `registry` must outlive this object. `ended` is notified when run() returns.
  job_runner(env::environment env, document::title of, document::edition is, env::event& ended,
             metrics_registry& registry);

  // Runs the job until stop() is called. A job that ends unexpectedly is restarted after a delay,
  // and every job is restarted immediately if the clock jumps.
  env::awaitable<void> run(const job_factory& make, const journal_factory& open);
  // Makes run() return within about `job_stop_timeout`.
  void stop();
  bool begun() const { return begun_; }
  bool stopping() const { return stopping_; }
  bool ended() const { return ended_; }
  void set_begun() { begun_ = true; }
  // Returns how long the job has been assigned to another node. keep() resets this time.
  duration unwanted_for();
  void keep() { unwanted_since_.reset(); }

  const document::edition& is() const { return is_; }
  api::standing_status now() const;
  // Updates the metrics and records whether the job is making progress.
  void look();
  // Returns a warning if the job has made no progress for a minute, or else an empty string.
  std::string stuck() const;
  // Returns a warning if the alert could not be evaluated at the last look(), or an empty string.
  const std::string& unjudged() const { return unjudged_; }

 private:
  // Returns true if the job was stopped because the clock jumped.
  env::awaitable<bool> run_once(const job_factory& make, const journal_factory& open);

  env::environment env_;
  document::title of_;
  document::edition is_;
  env::event& on_ended_;
  env::event stop_;
  env::clock_steps steps_;             // Tracks clock jumps since the job was created.
  std::unique_ptr<standing_job> job_;  // Null between runs.
  bool begun_ = false;
  bool stopping_ = false;
  bool ended_ = false;
  std::optional<boot_time> stop_by_;
  std::optional<boot_time> unwanted_since_;
  boot_time last_progress_{};
  std::string unjudged_;
  std::uint64_t given_ = 0;
  std::uint64_t refused_ = 0;
  gauge behind_;
  counter given_total_;
  counter refused_total_;
};

namespace {

constexpr duration begin_again = std::chrono::seconds(5);
constexpr duration stuck_after = std::chrono::minutes(1);

metric_labels labels_of(const document::title& of) {
  return {{"kind", of.kind}, {"name", of.name}};
}

env::awaitable<void> run_to_end(standing_job& what, bool& ended, env::event& told) {
  co_await what.run();
  ended = true;
  told.notify();
}

}  // namespace

job_runner::job_runner(env::environment env, document::title of, document::edition is,
                       env::event& ended, metrics_registry& registry)
    : env_(env),
      of_(std::move(of)),
      is_(std::move(is)),
      on_ended_(ended),
      stop_(env.loop),
      steps_(env.clock, job_clock_step_min),
      last_progress_(env.clock.boot()),
      behind_(registry.make_gauge("oklog_standing_behind_seconds",
                                  "Age of the oldest matching line that a managed output has not "
                                  "sent yet, or 0 if another node runs the output.",
                                  labels_of(of_))),
      given_total_(registry.make_counter("oklog_standing_given_total",
                                         "Lines that a managed output has sent.", labels_of(of_))),
      refused_total_(registry.make_counter(
          "oklog_standing_refused_total",
          "Lines that the destination of a managed output rejected permanently.", labels_of(of_))) {
}

env::awaitable<void> job_runner::run(const job_factory& make, const journal_factory& open) {
  steps_.reset();
  while (!stopping_) {
    const bool clock_was_set = co_await run_once(make, open);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    if (stopping_) break;
    if (clock_was_set) continue;
    env_.log.warn("a standing query ended unexpectedly: restarting it",
                  {{"kind", of_.kind}, {"name", of_.name}});
    co_await stop_.wait_for(begin_again);
  }
  behind_.set(0);
  ended_ = true;
  on_ended_.notify();
}

env::awaitable<bool> job_runner::run_once(const job_factory& make, const journal_factory& open) {
  INVARIANT(!job_, "A4: a node runs only one instance of a job");
  const std::unique_ptr<state_journal> journal = open(of_, is_.born);
  job_ = make(of_.name, is_, *journal);
  if (const duration step = steps_.total(); step != duration::zero()) {
    env_.log.info("the clock has been set, so a standing query continues from the new time",
                  {{"kind", of_.kind},
                   {"name", of_.name},
                   {"step", format_duration(std::chrono::round<std::chrono::seconds>(step))}});
    job_->note_clock_step(step);
  }
  steps_.reset();
  given_ = refused_ = 0;
  last_progress_ = env_.clock.boot();
  bool ended = false;
  bool clock_was_set = false;
  env::task_group task(env_.loop);
  task.spawn(run_to_end(*job_, ended, stop_));
  while (!ended) {
    const bool stopped = co_await env::is_cancelled();
    const boot_time now = env_.clock.boot();
    if (!stop_by_ && steps_.any()) {
      clock_was_set = true;
      stop_by_ = now + job_stop_timeout;
      job_->stop();
    }
    if (stopped || (stop_by_ && now >= *stop_by_)) break;
    const duration left = stop_by_ ? *stop_by_ - now : duration(std::chrono::hours(1));
    if (!ended) co_await stop_.wait_for(left);
  }
  REACHED_IF(!ended && stop_by_, "a job did not stop in time and was cancelled");
  if (!ended) task.stop();
  co_await task.join();
  look();
  job_.reset();
  stop_by_.reset();
  co_return clock_was_set;
}

void job_runner::stop() {
  if (stopping_) return;
  stopping_ = true;
  stop_by_ = env_.clock.boot() + job_stop_timeout;
  if (job_) job_->stop();
  stop_.notify();
}

duration job_runner::unwanted_for() {
  const boot_time now = env_.clock.boot();
  if (!unwanted_since_) unwanted_since_ = now;
  return now - *unwanted_since_;
}

api::standing_status job_runner::now() const {
  api::standing_status s;
  if (job_) {
    s = job_->status();
  } else {
    s.state = "waiting";
    s.error = begun_ ? "restarting shortly" : "waiting for the previous node to stop running it";
  }
  s.kind = of_.kind;
  s.name = of_.name;
  s.version = format(is_.at);
  return s;
}

void job_runner::look() {
  const api::standing_status s = now();
  unjudged_.clear();
  for (const api::alert_status& a : s.alerts) {
    if (a.state == "unjudged")
      unjudged_ = "the alert " + of_.name + " cannot be evaluated: " + a.error;
  }
  if (!job_) return;
  if (steps_.any()) stop_.notify();
  behind_.set(in_seconds(s.behind));
  if (s.given > given_) given_total_.add(static_cast<double>(s.given - given_));
  if (s.refused > refused_) refused_total_.add(static_cast<double>(s.refused - refused_));
  const bool moved = s.given > given_ || s.refused > refused_;
  const bool failing = s.state == "retrying" || s.state == "waiting" || s.state == "undelivered";
  if (moved || !failing) last_progress_ = env_.clock.boot();
  if (const auto since = job_->failing_since()) last_progress_ = std::min(last_progress_, *since);
  given_ = s.given;
  refused_ = s.refused;
}

std::string job_runner::stuck() const {
  const duration since = env_.clock.boot() - last_progress_;
  if (since < stuck_after) return "";
  const auto minutes = std::chrono::floor<std::chrono::minutes>(since);
  const api::standing_status s = now();
  const std::string time =
      std::to_string(minutes.count()) + (minutes.count() == 1 ? " minute" : " minutes");
  std::string what = " has made no progress for " + time;
  if (s.state == "undelivered") what = " gave up on a notification that it could not deliver";
  if (s.state == "retrying" && of_.kind == "alert") {
    what = " has been unable to send notifications for " + time;
  }
  return (of_.kind == "transfer" ? "the managed output " : "the " + of_.kind + " ") + of_.name +
         what + (s.error.empty() ? "" : ": " + s.error);
}

namespace {

constexpr duration documents_sync_wait = std::chrono::seconds(10);
// A job that is assigned to another node stops here after this long, or when that node requests it.
constexpr duration unasked_end = std::chrono::seconds(15);
constexpr duration jobs_look_every = std::chrono::seconds(1);
constexpr duration no_jobs_look_every = std::chrono::minutes(1);
constexpr duration mark_again = std::chrono::seconds(10);
constexpr std::size_t jobs_named_max = 10;

std::uint64_t weight_of(const document::title& of, const ulid& node) {
  return rendezvous_weight({xxh3_64(of.kind + "/" + of.name), 0}, format(node));
}

bool is_stopped(const document::edition& is) {
  return is.deleted || document::is_paused(is.text);
}

bool can_run_job(const cluster::member& m, const document::title& of, const document::edition& is) {
  return can_run_jobs(m) && understands_job(m, of, is.text);
}

// Returns the highest-ranked node that `counts` accepts, or nullptr if there is none.
template <class Fn>
const cluster::member* first_for(const document::title& of, const std::vector<cluster::member>& all,
                                 Fn counts) {
  const cluster::member* first = nullptr;
  for (const cluster::member& m : all) {
    if (counts(m) && (first == nullptr || comes_before(of, m.id, first->id))) first = &m;
  }
  return first;
}

// Appends the first few warnings, followed by a count of the remaining ones.
void add_some(std::vector<std::string>& to, std::vector<std::string> sentences,
              const std::string& more) {
  const std::size_t all = sentences.size();
  if (all > jobs_named_max) {
    sentences.resize(jobs_named_max - 1);
    sentences.push_back(std::to_string(all - sentences.size()) + more);
  }
  to.insert(to.end(), sentences.begin(), sentences.end());
}

env::awaitable<void> pass_on(env::event& from, env::event& to) {
  bool stopped = false;
  while (!stopped) {
    co_await from.wait();
    to.notify();
    stopped = co_await env::is_cancelled();
  }
}

}  // namespace

bool comes_before(const document::title& of, const ulid& a, const ulid& b) {
  return std::pair(weight_of(of, a), a) > std::pair(weight_of(of, b), b);
}

// All nodes must choose the same store, including nodes built from 11d3a88d, which skip a store
// only for an alert with a list. If that store cannot run the job, a newer one does (rule K30).
const cluster::member* who_runs(const document::title& of, const document::edition& is,
                                const std::vector<cluster::member>& all) {
  const bool listed = of.kind == "alert" && !standing::list_of_job(is.text).empty();
  const cluster::member* const usual = first_for(of, all, [&](const cluster::member& m) {
    const cluster::formats reads = cluster::abilities_of(m.data).reads;
    return can_run_jobs(m) && (!listed || cluster::keeps_up(reads, cluster::lists_format));
  });
  if (usual == nullptr || can_run_job(*usual, of, is)) return usual;
  return first_for(of, all, [&](const cluster::member& m) {
    return knows_old_nodes(m) && can_run_job(m, of, is);
  });
}

job_scheduler::job_scheduler(env::environment env, membership& members, document_keeper& documents,
                             metrics_registry& registry)
    : env_(env),
      members_(members),
      documents_(documents),
      registry_(registry),
      client_(env),
      moved_(env.loop),
      running_(env.loop),
      asking_(env.loop) {}

job_scheduler::~job_scheduler() = default;

env::awaitable<void> job_scheduler::run() {
  since_ = env_.clock.boot();
  asking_.spawn(pass_on(documents_.changed(), moved_));
  asking_.spawn(pass_on(members_.changed(), moved_));
  if (open_journal_) asking_.spawn(guard_from_old_nodes());
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    look();
    co_await moved_.wait_for(rest());
  }
  asking_.stop();
  running_.stop();
  co_await asking_.join();
  co_await running_.join();
}

void job_scheduler::restart_jobs() {
  for (const auto& [of, run] : runs_) {
    if (run->begun()) run->stop();
  }
}

duration job_scheduler::rest() const {
  const bool idle = runs_.empty() && wanted_.empty() && yielded_.empty();
  return idle && documents_.caught_up() ? no_jobs_look_every : jobs_look_every;
}

void job_scheduler::look() {
  const std::pair versions(documents_.version(), members_.version());
  if (seen_ != versions) {
    find_wanted();
    report_paused();
  }
  seen_ = versions;
  end_unwanted();
  // Until a peer has responded, this node cannot ask the node that runs a job to stop it (rule A4).
  const bool is_informed = documents_.caught_up() && members_.doubt().empty();
  const bool told = is_informed || env_.clock.boot() - since_ > documents_sync_wait;
  if (!draining_ && told && open_journal_) begin_wanted();
  ask_peers();
  if (env_.clock.boot() < jobs_due_) return;
  jobs_due_ = env_.clock.boot() + jobs_look_every / 2;
  for (const auto& [of, run] : runs_) run->look();
}

void job_scheduler::find_wanted() {
  wanted_.clear();
  if (members_.hold().on) return;
  const auto& all = members_.all();
  for (const auto& [kind, make] : kinds_) {
    for (const auto& [name, is] : documents_.document_set().all_newest(kind)) {
      const document::title of{kind, name};
      if (is_stopped(*is) && !(has_work_left_ && has_work_left_(of, *is))) continue;
      const cluster::member* const whose = who_runs(of, *is, all);
      const bool ours = whose != nullptr && whose->id == members_.self().id;
      if (ours) wanted_.emplace(of, *is);
    }
  }
}

// No node runs a paused output, so every node reports it, and the status merges their entries.
void job_scheduler::report_paused() {
  std::vector<loss::event> all;
  for (const auto& [name, is] : documents_.document_set().all("transfer")) {
    if (!document::is_paused(is->text)) continue;
    const std::string question = text_in(parse_json(is->text), "question");
    all.push_back({.subject = name, .topic = standing::only_topic(question)});
  }
  paused_.assign(std::move(all));
}

// A job that now belongs to another node keeps running until that node requests a handover.
void job_scheduler::end_unwanted() {
  for (auto at = runs_.begin(); at != runs_.end();) {
    job_runner& run = *at->second;
    const auto wanted = wanted_.find(at->first);
    const document::edition* const is = documents_.document_set().newest(at->first);
    const bool in_force = is != nullptr && is->at == run.is().at;
    if (wanted != wanted_.end() && in_force) {
      run.keep();
    } else if (!in_force || is_stopped(*is) || run.unwanted_for() > unasked_end) {
      run.stop();
    }
    const bool ours = wanted != wanted_.end();
    const bool over = run.ended() || (!run.begun() && (run.stopping() || !ours));
    // A peer that stopped this job earlier may restart it, so ask it again before the next start.
    for (auto& [id, p] : peers_) {
      if (over && !ours) p.ended.erase(at->first);
    }
    INVARIANT(!over || !run.begun() || run.ended(), "A4: a running job is never forgotten");
    at = over ? runs_.erase(at) : std::next(at);
  }
}

void job_scheduler::begin_wanted() {
  for (const auto& [of, is] : wanted_) {
    if (is_yielded(of)) continue;
    std::unique_ptr<job_runner>& run = runs_[of];
    if (!run) run = std::make_unique<job_runner>(env_, of, is, moved_, registry_);
    if (!run->begun() && is_free(of)) {
      INVARIANT(!draining_ && !members_.hold().on,
                "K42: no job starts on a node that is stopping or on hold");
      REACHED_IF(
          std::ranges::any_of(peers_, [](const auto& p) { return p.second.failed.has_value(); }),
          "a job started although a running node had not confirmed its end");
      env_.log.info("this node runs a standing query",
                    {{"kind", of.kind}, {"name", of.name}, {"version", format(is.at)}});
      running_.spawn(run->run(kinds_.at(of.kind), open_journal_));
      run->set_begun();
    }
  }
}

env::awaitable<void> job_scheduler::drain(duration longest) {
  draining_ = true;
  const boot_time until = env_.clock.boot() + longest;
  for (const auto& [of, run] : runs_) run->stop();
  const auto runs = [](const auto& r) { return r.second->begun() && !r.second->ended(); };
  while (std::any_of(runs_.begin(), runs_.end(), runs) && env_.clock.boot() < until) {
    co_await moved_.wait_for(until - env_.clock.boot());
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
  }
}

std::vector<api::standing_status> job_scheduler::now() const {
  std::vector<api::standing_status> all;
  all.reserve(runs_.size());
  for (const auto& [of, run] : runs_) {
    all.push_back(run->now());
    all.back().node = format(members_.self().id);
  }
  return all;
}

std::vector<std::string> job_scheduler::attention() const {
  std::vector<std::string> unjudged;
  std::vector<std::string> stuck;
  for (const auto& [of, run] : runs_) {
    if (!run->unjudged().empty()) unjudged.push_back(run->unjudged());
    std::string sentence = run->stuck();
    if (!sentence.empty()) stuck.push_back(std::move(sentence));
  }
  std::vector<std::string> sentences;
  add_some(sentences, std::move(unjudged),
           " more alerts cannot be evaluated. Run `oklog alert list` for details");
  add_some(sentences, std::move(stuck),
           " more alerts or managed outputs are making no progress. Run `oklog alert list` and "
           "`oklog output list` for details");
  return sentences;
}

// Marks the jobs that old nodes must not run (old_nodes.h). Only a store does this, which ensures
// that a store exists that can run the marked jobs.
env::awaitable<void> job_scheduler::guard_from_old_nodes() {
  std::optional<std::uint64_t> guarded;  // The last version of the documents that was checked.
  bool stopped = false;
  while (!stopped) {
    const std::uint64_t version = documents_.version();
    if (guarded == version || !has_misreading_store(members_)) {
      co_await moved_.wait();
    } else {
      const result<> marked = co_await mark_misread_jobs(documents_, members_);
      if (marked) {
        guarded = version;
      } else {
        env_.log.warn(
            "cannot stop an older node from running jobs that it does not support; retrying",
            {{"err", marked.error().what}});
        co_await env_.loop.sleep(mark_again);
      }
    }
    stopped = co_await env::is_cancelled();
  }
}

// The rest of this file hands jobs over to other nodes.

namespace {

constexpr duration ask_peer_again = std::chrono::seconds(2);
// After a handover, this node leaves the job alone this long, even if gossip lacks the new owner.
constexpr duration yielded_for = std::chrono::seconds(30);
constexpr duration end_patience = job_stop_timeout + std::chrono::seconds(2);
// A refused handover is delayed by this long, because the other node would retry it immediately.
constexpr duration refusal_takes = std::chrono::seconds(1);

}  // namespace

bool job_scheduler::is_yielded(const document::title& of) {
  const auto at = yielded_.find(of);
  if (at == yielded_.end()) return false;
  const cluster::member* const to = members_.find(at->second.to);
  const bool gone = to != nullptr && !in_service(*to);
  REACHED_IF(gone, "a node went down soon after it had taken over a job");
  if (!gone && env_.clock.boot() - at->second.at < yielded_for) return true;
  yielded_.erase(at);
  return false;
}

bool job_scheduler::may_run(const cluster::member& m, const document::title& of) const {
  const document::edition* const is = documents_.document_set().find(of);
  return is == nullptr ? can_run_jobs(m) : can_run_job(m, of, *is);
}

// `m` is null if gossip has not reported that node yet.
bool job_scheduler::would_misread(const cluster::member* m, const document::title& of) const {
  if (m != nullptr &&
      cluster::keeps_up(cluster::abilities_of(m->data).reads, cluster::search_format))
    return false;
  const document::edition* const is = documents_.document_set().find(of);
  return is != nullptr && is_misread_by_old_nodes(of, is->text);
}

// Returns true if every other node has stopped the job or is unreachable.
bool job_scheduler::is_free(const document::title& of) const {
  return std::ranges::all_of(members_.others(), [&](const cluster::member& m) {
    if (!may_run(m, of)) return true;
    const auto at = peers_.find(m.id);
    return at != peers_.end() && (at->second.failed || at->second.ended.contains(of));
  });
}

void job_scheduler::ask_peers() {
  std::erase_if(peers_, [this](const auto& p) {
    const cluster::member* const m = members_.find(p.first);
    return !p.second.asked && (m == nullptr || !can_run_jobs(*m));
  });
  for (const cluster::member& m : members_.others()) {
    if (!can_run_jobs(m)) continue;
    peer& p = peers_[m.id];
    const boot_time now = env_.clock.boot();
    if (p.asked || (p.failed && now - *p.failed < ask_peer_again)) continue;
    std::vector<document::title> which;
    for (const auto& [of, run] : runs_) {
      if (!p.ended.contains(of) && wanted_.contains(of) && may_run(m, of)) which.push_back(of);
    }
    if (which.empty()) continue;
    p.asked = true;
    asking_.spawn(ask_peer(m.id, format(m.data.api()), std::move(which)));
  }
}

env::awaitable<void> job_scheduler::ask_peer(ulid node, std::string api,
                                             std::vector<document::title> which) {
  const ulid self = members_.self().id;
  const auto ended = co_await client_.end(std::move(api), node, self, std::move(which));
  peer& p = peers_[node];
  p.asked = false;
  p.failed.reset();
  if (ended) {
    p.ended.insert(ended->begin(), ended->end());
  } else {
    p.failed = env_.clock.boot();
  }
  moved_.notify();
}

env::awaitable<std::vector<document::title>> job_scheduler::hand_over(
    ulid taker, std::vector<document::title> which) {
  const boot_time now = env_.clock.boot();
  const cluster::member* const to = members_.find(taker);
  const std::size_t refused =
      std::erase_if(which, [&](const auto& of) { return would_misread(to, of); });
  // If an older node cannot read a job at all, report the job as stopped, because that node would
  // otherwise keep requesting it forever. The job continues to run here.
  std::set<document::title> kept;
  for (const document::title& of : which) {
    const auto run = runs_.find(of);
    if (to != nullptr && can_run_jobs(*to) && !may_run(*to, of)) kept.insert(of);
    if (kept.contains(of) || !comes_before(of, taker, members_.self().id)) continue;
    if (kinds_.contains(of.kind)) yielded_[of] = {taker, now};
    REACHED_IF(run != runs_.end() && run->second->begun(), "a running job was handed over");
    if (run != runs_.end()) run->second->stop();
  }
  const auto runs = [this, &kept](const document::title& of) {
    const auto run = runs_.find(of);
    return !kept.contains(of) && run != runs_.end() && run->second->begun() &&
           !run->second->ended();
  };
  if (refused > 0) co_await env_.loop.sleep(refusal_takes);
  while (std::any_of(which.begin(), which.end(), runs)) {
    const duration left = now + end_patience - env_.clock.boot();
    const bool stopped = co_await env::is_cancelled();
    if (stopped || left <= duration::zero()) break;
    co_await moved_.wait_for(left);
  }
  std::erase_if(which, runs);
  co_return which;
}

}  // namespace oklog::node
