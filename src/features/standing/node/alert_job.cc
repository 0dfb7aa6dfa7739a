#include "features/standing/node/alert_job.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "features/standing/alert_zone.h"
#include "features/standing/node/alert_feed.h"
#include "features/standing/node/alert_sender.h"
#include "features/standing/node/calc_feed.h"
#include "features/standing/node/new_pattern_feed.h"
#include "features/standing/node/replacement_notifier.h"
#include "oklog/api/saved_question.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/invariant.h"
#include "oklog/document/refusals.h"
#include "oklog/env/repeat.h"
#include "oklog/env/task_group.h"

namespace oklog::node {
namespace {

constexpr duration save_retry_after = std::chrono::seconds(2);
constexpr duration read_retry_after = std::chrono::seconds(5);
constexpr duration others_state_read_every = std::chrono::seconds(5);
constexpr duration show_every = std::chrono::seconds(5);
// The journal is compacted once its new entries exceed this size and the size of the whole state.
constexpr std::size_t loose_pieces_min = std::size_t{256} * 1024;
// How long a stopping job waits for notifications in flight. Must be below `job_stop_timeout`.
constexpr duration final_send_timeout = std::chrono::seconds(4);
// A new rule waits at most this long for the notifications of the rule that it replaced.
constexpr duration replacement_head_start = std::chrono::seconds(5);
// Saved progress that is further ahead than this comes from a clock that was wrong.
constexpr duration progress_ahead_max = std::chrono::minutes(5);

// Progress from a clock that was ahead does not show which lines the rule has read. It would hide
// every interruption until that time, so the earlier progress or the rule's start applies instead.
void discard_future_progress(standing::saved_progress& progress, wall_time now) {
  const std::int64_t latest = unix_ms(now + progress_ahead_max);
  if (progress.complete_ms > latest) progress.complete_ms = progress.started_ms;
  if (progress.listed_after_ms > latest) progress.listed_after_ms = 0;
  std::erase_if(progress.matches,
                [latest](const ulid& id) { return std::cmp_greater(id.ms(), latest); });
}

struct alert_gauges {
  gauge firing;
  gauge unjudged;
  gauge untold;
};

using replacement_notifiers = std::vector<std::unique_ptr<replacement_notifier>>;

replacement_notifiers find_replaced(env::environment env, const alert_setup& how,
                                    const alert_identity& who, env::event& changed) {
  replacement_notifiers all;
  if (!how.replaced) return all;
  const document::title of{"alert", who.name};
  for (standing::replaced_rule& old : how.replaced(of)) {
    std::unique_ptr<state_journal> journal = how.open_journal(of, old.born);
    all.push_back(std::make_unique<replacement_notifier>(env, who, std::move(old),
                                                         std::move(journal), changed));
  }
  return all;
}

// Returns an error message if any of the notifiers is failing, and otherwise an empty string.
std::string trouble_of_replaced(const replacement_notifiers& all) {
  if (std::ranges::none_of(all, [](const auto& old) { return old->is_failing(); })) return "";
  return "cannot send \"resolved\" to a receiver of this rule's previous version; see the node's "
         "log";
}

class alert_job final : public standing_job {
 public:
  alert_job(env::environment env, const alert_setup& how, http::client client, std::string name,
            standing::alert_rule rule, state_journal& journal, alert_gauges gauges)
      : env_(env),
        who_{std::move(name), how.page},
        own_api_(how.own_api),
        client_(std::move(client)),
        lines_(*how.lines),
        erasures_(how.erasures),
        lists_(how.lists),
        gap_end_(how.gap_end()),
        last_pause_(how.last_pause(who_.name)),
        journal_(journal),
        gauges_(gauges),
        evaluator_(make_evaluator(std::move(rule))),
        changed_(env.loop),
        sight_(env.clock),
        steps_(env.clock, job_clock_step_min),
        own_lines_(who_.name),
        late_(env, who_.name, evaluator_.rule()),
        progress_(env, who_.name, evaluator_.rule()),
        announced_(evaluator_, env.random.next()),
        replaced_(find_replaced(env, how, who_, changed_)) {}
  ~alert_job() override { clear_gauges(); }

  env::awaitable<void> run() override;
  void stop() override {
    stopping_ = true;
    for (const auto& t : senders_) t->stop();
    changed_.notify();
  }
  void note_clock_step(duration step) override { step_before_ = step; }
  api::standing_status status() const override;

 private:
  standing::alert_source& make_evaluator(standing::alert_rule rule);
  env::awaitable<void> wait_for_replaced();
  std::unique_ptr<alert_input> make_feed(const feed_setup& with);
  env::awaitable<void> judge();
  env::awaitable<void> show_regularly();
  env::awaitable<bool> load_hours();
  env::awaitable<bool> load_state();
  void merge_state(const std::vector<std::string>& pieces);
  env::awaitable<void> merge_others_state();
  const standing::working_hours& hours() const;
  void hide_erased();
  env::awaitable<void> obey_erasures();
  void open_senders();
  env::awaitable<void> send_after_replaced(alert_sender& sender);
  env::awaitable<void> write_announcements();
  env::awaitable<void> save_state();
  env::awaitable<bool> write_changes();
  env::awaitable<void> write_whole();
  void show();
  void clear_gauges();

  env::environment env_;
  const alert_identity who_;
  const std::string own_api_;
  const http::client client_;
  rule_source& lines_;
  erasure_source* const erasures_;
  api::list_service* lists_;
  const std::int64_t gap_end_;
  const standing::time_range_ms last_pause_;
  state_journal& journal_;
  alert_gauges gauges_;
  std::optional<standing::alert_evaluator> counts_;
  std::optional<standing::new_pattern_evaluator> shapes_;
  standing::alert_source& evaluator_;  // Refers to either `counts_` or `shapes_`.
  env::event changed_;
  rule_sight sight_;
  env::clock_steps steps_;
  standing::own_lines own_lines_;
  late_record late_;
  rule_progress progress_;
  standing::announcement_log announced_;
  duration step_before_{};  // The clock jump that ended the previous job.
  std::unique_ptr<alert_input> feed_;
  std::vector<std::unique_ptr<alert_sender>> senders_;
  replacement_notifiers replaced_;
  standing::alert_state unwritten_;
  std::size_t whole_bytes_ = 0;
  std::string journal_trouble_;
  std::string setup_trouble_;
  boot_time trouble_at_{};
  bool stopping_ = false;
  bool senders_done_ = false;
};

standing::alert_source& alert_job::make_evaluator(standing::alert_rule rule) {
  const std::int64_t now = unix_ms(env_.clock.now());
  if (rule.of_shapes()) return shapes_.emplace(std::move(rule), now);
  return counts_.emplace(std::move(rule), now);
}

// Waits for the old rule's notifications. Alertmanager identifies an alert by its labels, so
// resolving an old alert after the new one has fired would also resolve the new one.
env::awaitable<void> alert_job::wait_for_replaced() {
  const boot_time until = env_.clock.boot() + replacement_head_start;
  const auto is_done = [](const auto& old) { return old->done(); };
  while (!stopping_ && !std::ranges::all_of(replaced_, is_done) && env_.clock.boot() < until) {
    (void)co_await changed_.wait_for(until - env_.clock.boot());
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return;
  }
  for (const auto& old : replaced_) {
    if (counts_) counts_->avoid_ids_of(old->old_state());
  }
}

// Waits for the old rule's "resolve" events, which could otherwise close the new rule's incident.
env::awaitable<void> alert_job::send_after_replaced(alert_sender& sender) {
  const auto is_ahead = [&](const auto& old) {
    return old->has_open_incidents(evaluator_.rule(), sender.address());
  };
  while (!stopping_ && std::ranges::any_of(replaced_, is_ahead)) {
    co_await changed_.wait();
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return;
  }
  co_await sender.run();
}

const standing::working_hours& alert_job::hours() const {
  return shapes_ ? shapes_->hours() : counts_.value().hours();
}

std::unique_ptr<alert_input> alert_job::make_feed(const feed_setup& with) {
  if (shapes_) return std::make_unique<new_pattern_feed>(env_, with, *shapes_);
  if (evaluator_.rule().of_calc()) return std::make_unique<calc_feed>(env_, with, counts_.value());
  return std::make_unique<alert_feed>(env_, with, counts_.value(), lists_);
}

env::awaitable<void> alert_job::run() {
  env::task_group beside(env_.loop);
  beside.spawn(env::every(env_.loop, show_every, [this] { return show_regularly(); }));
  for (const auto& old : replaced_) beside.spawn(old->run());
  co_await wait_for_replaced();
  co_await judge();
  beside.stop();
  co_await beside.join();
}

// Updates the gauges on a timer, because no event occurs when a rule stops being evaluated.
env::awaitable<void> alert_job::show_regularly() {
  show();
  co_return;
}

env::awaitable<void> alert_job::judge() {
  const bool has_hours = co_await load_hours();
  if (!has_hours) co_return;
  if (counts_) counts_->skip_gap(gap_end_);
  if (shapes_) shapes_->skip_gap(gap_end_);
  const bool remembered = co_await load_state();
  if (!remembered) co_return;
  REACHED_IF(step_before_ != duration::zero(), "an alert rule restarted because the clock jumped");
  if (counts_ && step_before_ != duration::zero()) counts_->follow_clock_step(step_before_);
  if (erasures_ != nullptr) hide_erased();
  announced_.close_resolved_by_older_version();
  progress_.start(gap_end_, last_pause_, step_before_);
  const feed_setup with{lines_, client_,    own_api_, changed_,  sight_,
                        steps_, own_lines_, late_,    progress_, who_.name};
  feed_ = make_feed(with);
  co_await feed_->prepare();
  open_senders();
  env::task_group feeding(env_.loop);
  env::task_group sending(env_.loop);
  env::task_group saving(env_.loop);
  if (erasures_ != nullptr) feeding.spawn(obey_erasures());
  feeding.spawn(feed_->follow());
  feeding.spawn(feed_->run_evaluation());
  feeding.spawn(
      progress_.run(with, hours(), [this] { return shapes_ ? shapes_->learns_to() : 0; }));
  feeding.spawn(
      env::every(env_.loop, others_state_read_every, [this] { return merge_others_state(); }));
  for (const auto& t : senders_) sending.spawn(send_after_replaced(*t));
  saving.spawn(save_state());
  saving.spawn(write_announcements());
  bool cancelled = false;
  while (!stopping_ && !cancelled) {
    co_await changed_.wait();
    cancelled = co_await env::is_cancelled();
    show();
  }
  stop();
  feeding.stop();
  co_await feeding.join();
  const auto late = env_.loop.call_after(final_send_timeout, [&sending] { sending.stop(); });
  co_await sending.join();
  senders_done_ = true;
  changed_.notify();
  co_await saving.join();
}

// Returns false if the job is stopped before the rule's time zone can be loaded.
env::awaitable<bool> alert_job::load_hours() {
  const standing::alert_rule& rule = evaluator_.rule();
  while (!stopping_) {
    const result<time_zone> zone = co_await standing::load_alert_zone(env_, rule.zone);
    if (zone) {
      const standing::working_hours hours(rule.periods, *zone);
      if (counts_) counts_->set_hours(hours);
      if (shapes_) shapes_->set_hours(hours);
      setup_trouble_.clear();
      co_return true;
    }
    if (setup_trouble_.empty()) trouble_at_ = env_.clock.boot();
    setup_trouble_ = zone.error().what;
    sight_.note_failure(setup_trouble_);
    if (stopping_) break;
    (void)co_await changed_.wait_for(read_retry_after);
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) break;
  }
  co_return false;
}

// Returns false if the job is stopped before the state can be read.
env::awaitable<bool> alert_job::load_state() {
  while (!stopping_) {
    const auto pieces = co_await journal_.read();
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return false;
    if (pieces) {
      merge_state(*pieces);
      journal_trouble_.clear();
      co_return true;
    }
    journal_trouble_ = "cannot read the record of sent notifications: " + pieces.error().what;
    trouble_at_ = env_.clock.boot();
    sight_.note_failure(journal_trouble_);
    (void)co_await changed_.wait_for(read_retry_after);
  }
  co_return false;
}

void alert_job::merge_state(const std::vector<std::string>& pieces) {
  // If the clock has just been set back, rule_progress::start() converts the saved time.
  const duration set_back = feed_ ? duration() : std::max(-step_before_, duration());
  standing::alert_state all;
  for (const std::string& piece : pieces) {
    auto some = standing::alert_state::decode(piece);
    if (!some) {
      env_.log.error(
          "part of an alert's saved state cannot be read: notifications may be sent again",
          {{"alert", who_.name}, {"err", some.error().what}});
      continue;
    }
    evaluator_.load_state(*some);
    late_.load(some->late);
    announced_.load(some->announced);
    discard_future_progress(some->progress, env_.clock.now() + set_back);
    all.progress.merge(some->progress);
    all.missed.merge(some->missed);
  }
  progress_.load(all);
}

// Takes over the alerts of a node that ran this rule at the same time, so that they end (rule A2).
env::awaitable<void> alert_job::merge_others_state() {
  const auto pieces = co_await journal_.read_new();
  if (pieces && !pieces->empty()) {
    REACHED("an alert rule merged the state of a node that ran it at the same time");
    merge_state(*pieces);
    changed_.notify();
  }
  announced_.forget_old(unix_ms(env_.clock.now()));
}

void alert_job::hide_erased() {
  evaluator_.hide(api::erased_for(evaluator_.rule().question, erasures_->in_force()->listed));
}

env::awaitable<void> alert_job::obey_erasures() {
  while (true) {
    hide_erased();
    changed_.notify();
    co_await erasures_->changed().wait();
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return;
  }
}

void alert_job::open_senders() {
  const standing::alert_rule& rule = evaluator_.rule();
  for (std::size_t i = 0; i < rule.notify.size(); ++i) {
    auto to = output::open_notifier(env_, rule.notify[i], rule.settings, rule.body_template);
    if (!to) {  // A different version of oklog may have written the rule.
      setup_trouble_ = to.error().what;
      trouble_at_ = env_.clock.boot();
      continue;
    }
    senders_.push_back(std::make_unique<alert_sender>(
        env_, who_, evaluator_, announced_, i, std::move(*to), changed_,
        alert_changes(env_, client_, own_api_, erasures_)));
  }
}

// During a split, save_state() can wait for other stores for longer than a notification may wait.
env::awaitable<void> alert_job::write_announcements() {
  bool cancelled = false;
  while (!senders_done_ && !cancelled) {
    standing::alert_state entry;
    entry.announced = announced_.take_unwritten();
    if (entry.announced.empty()) {
      co_await changed_.wait();
    } else {
      const result<> written = co_await journal_.add_locally(entry.encode());
      announced_.note_written(written.has_value());
      changed_.notify();
    }
    cancelled = co_await env::is_cancelled();
  }
}

env::awaitable<void> alert_job::save_state() {
  // If the clock was set back, rewrite the journal, because appending cannot remove future times.
  if (step_before_ < duration::zero()) co_await write_whole();
  bool has_saved_end = false;
  for (;;) {
    standing::alert_state changes = evaluator_.take_changes();
    changes.announced = announced_.take_changes();
    const bool is_last = senders_done_ && !std::exchange(has_saved_end, true);
    changes.late = late_.take_changes(is_last);
    progress_.add_changes(changes, is_last);
    // The list of matches includes late lines, so it must not be saved without their total.
    if (changes.progress.started_ms != 0) changes.late.merge(late_.take_changes(true));
    unwritten_.merge(changes);
    const bool any = !(unwritten_ == standing::alert_state());
    bool good = true;
    if (any) good = co_await write_changes();
    announced_.note_saved();
    if (!changes.announced.empty()) changed_.notify();
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled || (has_saved_end && (!any || !good))) co_return;
    if (good && journal_.loose_bytes() > std::max(loose_pieces_min, whole_bytes_)) {
      co_await write_whole();
    }
    if (!good) {
      (void)co_await changed_.wait_for(save_retry_after);
    } else if (!any && !senders_done_) {
      co_await changed_.wait();
    }
  }
}

env::awaitable<bool> alert_job::write_changes() {
  const standing::alert_state some = std::exchange(unwritten_, {});
  const auto noted = co_await journal_.add(some.encode());
  if (noted) {
    journal_trouble_.clear();
    co_return true;
  }
  REACHED("an alert's state could not be saved");
  if (journal_trouble_.empty()) {
    env_.log.error(
        "cannot save the state of an alert: after a restart notifications may be sent again",
        {{"alert", who_.name}, {"err", noted.error().what}});
  }
  journal_trouble_ = "cannot save the record of sent notifications: " + noted.error().what;
  trouble_at_ = env_.clock.boot();
  unwritten_.merge(some);
  co_return false;
}

env::awaitable<void> alert_job::write_whole() {
  standing::alert_state state = evaluator_.everything();
  state.late = late_.total();
  state.announced = announced_.everything();
  progress_.add_everything(state);
  std::string whole = state.encode();
  whole_bytes_ = whole.size();
  (void)co_await journal_.replace(std::move(whole));
}

void alert_job::show() {
  const std::vector<standing::alert_key> firing = evaluator_.firing();
  const bool unjudged = std::any_of(firing.begin(), firing.end(), [](const auto& about) {
    return about == standing::key_unjudged;
  });
  gauges_.firing.set(static_cast<double>(firing.size() - (unjudged ? 1 : 0)));
  gauges_.unjudged.set(unjudged || sight_.unjudged() ? 1 : 0);
  gauges_.untold.set(static_cast<double>(evaluator_.pending_notices().size()));
}

void alert_job::clear_gauges() {
  gauges_.firing.set(0);
  gauges_.unjudged.set(0);
  gauges_.untold.set(0);
}

api::standing_status alert_job::status() const {
  api::standing_status s;
  s.state = shapes_ && !feed_ ? "learning" : "running";
  const auto note = [&](const std::string& trouble, boot_time since) {
    if (trouble.empty() || !s.error.empty()) return;
    s.error = trouble;
    s.error_ago = std::max(duration(), env_.clock.boot() - since);
  };
  note(setup_trouble_, trouble_at_);
  for (const auto& t : senders_) {
    s.given += t->told();
    if (!t->is_retrying()) continue;
    s.state = "retrying";
    note(t->trouble(), t->trouble_since());
  }
  for (const auto& t : senders_) {
    if (t->trouble().empty() || s.state == "retrying") continue;
    s.state = "undelivered";
    note(t->trouble(), t->trouble_since());
  }
  note(journal_trouble_, trouble_at_);
  note(trouble_of_replaced(replaced_), env_.clock.boot());
  for (const std::string& address : evaluator_.rule().notify) {
    s.to += (s.to.empty() ? "" : ", ") + output::shown(address);
  }
  if (feed_) feed_->describe(s);
  late_.describe(s);
  progress_.describe(s);
  if (!feed_ && !setup_trouble_.empty()) s.state = "waiting";
  const standing::hours_stretch period = hours().stretch_at(unix_ms(env_.clock.now()));
  if (!period.open) s.hours_begin = from_unix_ms(period.end);
  const auto is_unjudged = [](const api::alert_status& a) { return a.state == "unjudged"; };
  auto blind = sight_.unjudged();
  if (blind && std::ranges::none_of(s.alerts, is_unjudged)) s.alerts.push_back(std::move(*blind));
  if (!s.error.empty() && !s.error_ago) s.error_ago = duration();
  return s;
}

// Runs in place of a removed or paused rule, to resolve the incidents of its earlier versions.
class incident_closer final : public standing_job {
 public:
  incident_closer(env::environment env, const alert_setup& how, std::string name)
      : who_{std::move(name), how.page},
        changed_(env.loop),
        replaced_(find_replaced(env, how, who_, changed_)),
        notifying_(env.loop) {}

  env::awaitable<void> run() override {
    for (const auto& old : replaced_) notifying_.spawn(old->run());
    co_await notifying_.join();
    bool cancelled = false;
    while (!notifying_.stopping() && !cancelled) {
      co_await changed_.wait();
      cancelled = co_await env::is_cancelled();
    }
  }
  void stop() override {
    notifying_.stop();
    changed_.notify();
  }
  api::standing_status status() const override {
    api::standing_status s;
    s.error = trouble_of_replaced(replaced_);
    s.state = s.error.empty() ? "running" : "retrying";
    return s;
  }

 private:
  const alert_identity who_;
  env::event changed_;
  replacement_notifiers replaced_;
  env::task_group notifying_;
};

// A placeholder job for a rule that another version accepted but this version cannot parse.
class unread_alert final : public standing_job {
 public:
  unread_alert(env::environment env, std::string why) : why_(std::move(why)), ended_(env.loop) {}

  env::awaitable<void> run() override {
    if (!stopping_) co_await ended_.wait();
  }
  void stop() override {
    stopping_ = true;
    ended_.notify();
  }
  api::standing_status status() const override {
    api::standing_status s;
    s.state = "waiting";
    s.error = why_;
    s.error_ago = duration();
    return s;
  }

 private:
  const std::string why_;
  env::event ended_;
  bool stopping_ = false;
};

alert_gauges make_gauges(metrics_registry& metrics, const std::string& name) {
  alert_gauges g;
  g.firing = metrics.make_gauge(
      "oklog_alert_firing",
      "Number of firing alerts for a rule, reported by the node that evaluates the rule.",
      {{"name", name}});
  g.unjudged = metrics.make_gauge("oklog_alert_unjudged",
                                  "1 if the rule cannot read new lines, or cannot check for "
                                  "missing lines because a node is unavailable.",
                                  {{"name", name}});
  g.untold = metrics.make_gauge(
      "oklog_alert_untold", "Number of notifications for a rule that have not been delivered yet.",
      {{"name", name}});
  return g;
}

env::awaitable<result<std::vector<api::alert_test>>> test_all(env::environment env, alert_setup how,
                                                              std::string name,
                                                              std::string document) {
  CO_TRY(check_alert(document));
  CO_TRY_LET(const standing::alert_rule rule, standing::parse_alert(document));
  const alert_identity who{name, how.page};
  std::vector<api::alert_test> all;
  for (const std::string& address : rule.notify) {
    api::alert_test t;
    t.to = output::shown(address);
    CO_TRY_LET(auto to, output::open_notifier(env, address, rule.settings, rule.body_template));
    std::vector<output::notice> one;
    one.push_back(sample_notice(who, rule, env.clock.now()));
    auto outcome = co_await to->send(std::move(one));
    if (outcome) {
      t.said = std::move(*outcome);
    } else {
      t.error = outcome.error().what;
    }
    all.push_back(std::move(t));
  }
  co_return all;
}

}  // namespace

api::test_alert alert_tester(env::environment env, alert_setup how) {
  return [env, how = std::move(how)](std::string name, std::string document) {
    return test_all(env, how, std::move(name), std::move(document));
  };
}

job_factory alert_maker(env::environment env, alert_setup how, metrics_registry& metrics) {
  http::client_options to_own_node;
  to_own_node.one_server = true;
  const http::client client(env, to_own_node);
  return [env, how = std::move(how), client, &metrics](
             const std::string& name, const document::edition& is,
             state_journal& journal) -> std::unique_ptr<standing_job> {
    if (is.deleted || document::is_paused(is.text)) {
      return std::make_unique<incident_closer>(env, how, name);
    }
    auto rule = standing::parse_alert(is.text);
    if (!rule) return std::make_unique<unread_alert>(env, rule.error().what);
    return std::make_unique<alert_job>(env, how, client, name, std::move(*rule), journal,
                                       make_gauges(metrics, name));
  };
}

result<> check_nodes_know(std::string_view text, const std::vector<ulid>& outdated) {
  TRY_LET(const standing::alert_rule rule, standing::parse_alert(text));
  if (!rule.of_shapes() || rule.paused || outdated.empty()) return {};
  return document::new_needs_upgrade.with({{"node", format(outdated.front())}});
}

result<> check_alert(std::string_view text) {
  TRY_LET(const standing::alert_rule rule, standing::parse_alert(text));
  const bool keeps_lines = !rule.of_calc() && !rule.of_shapes();
  if (!keeps_lines && !output::template_fields(rule.body_template).empty()) {
    return invalid_key("template",
                       "{{field.NAME}} requires a matching line, but a rule with -calc or -new "
                       "does not keep lines. For the value of -by, use {{value}}");
  }
  return output::check_notifiers(rule.notify, rule.settings, rule.body_template);
}

}  // namespace oklog::node
