#include "features/standing/node/alert_sender.h"

#include <algorithm>
#include <iterator>

#include "features/standing/alert_rule.h"
#include "features/standing/new_pattern_evaluator.h"
#include "features/standing/only_topic.h"
#include "oklog/base/hash.h"
#include "oklog/base/invariant.h"
#include "oklog/base/percent.h"
#include "oklog/env/task_group.h"
#include "oklog/loss/report.h"
#include "oklog/output/output.h"

namespace oklog::node {
namespace {

// The sender waits this long for more alerts, so that the alerts of one outage are sent together.
constexpr duration grouping_delay = std::chrono::milliseconds(250);
// A notification waits this long for its announcement to reach another store and the local disk.
constexpr duration announcement_replica_wait = std::chrono::seconds(1);
constexpr duration announcement_disk_wait = std::chrono::seconds(5);
constexpr duration refused_again = std::chrono::minutes(5);
// After this many consecutive rejections, assume that the receiver is at fault, not a single alert.
constexpr unsigned refusals_in_a_row = 3;
constexpr duration repeat_every = std::chrono::minutes(1);

// Returns a time range around the start of the alert, extended to include the quoted lines.
standing::time_range_ms linked_range(const standing::alert_rule& rule,
                                     const standing::alert_record& record) {
  const auto over = std::chrono::duration_cast<std::chrono::milliseconds>(rule.over).count();
  standing::time_range_ms range{record.since - over, record.since + over};
  if (rule.of_shapes() && !record.held.empty()) range = record.held.last();
  for (const ulid& id : record.line_ids) {
    if (id == ulid()) continue;
    range.begin = std::min(range.begin, static_cast<std::int64_t>(id.ms()) - 1000);
    range.end = std::max(range.end, static_cast<std::int64_t>(id.ms()) + 1000);
  }
  return range;
}

// Returns a link to the alert's lines. Its last parameters identify the alert, and are ignored by
// older versions of the web UI (see ui/src/standing/link.ts).
std::string alert_link(const alert_identity& who, const standing::alert_rule& rule,
                       const output::notice& n, const standing::alert_record& record) {
  const auto [from, to] = linked_range(rule, record);
  const standing::listed_value seen{n.entry, n.value};
  std::string link = n.entry.empty() ? standing::page_link(who.page(), rule, n.value, from, to)
                                     : standing::page_link(who.page(), rule, seen, from, to);
  if (link.empty()) return link;
  link += "&alert=" + percent_encode(who.name);
  // The value is written as in the rule's status and in its mutes.
  const std::string value = n.entry + (n.entry.empty() || n.value.empty() ? "" : ", ") + n.value;
  if (!value.empty()) link += "&alert_value=" + percent_encode(value);
  if (n.test || !n.problem.empty()) link += "&alert_kind=" + (n.test ? "test" : n.problem);
  return link + "&alert_since=" + std::to_string(record.since);
}

}  // namespace

output::notice notice_of(const alert_identity& who, const standing::alert_rule& rule,
                         const standing::alert_key& about, const standing::alert_record& record,
                         bool fires) {
  output::notice n;
  n.rule = who.name;
  n.fires = fires;
  if (about == standing::key_unjudged) n.problem = "unjudged";
  if (about == standing::key_excess) n.problem = "excess";
  n.condition = rule.condition(fires ? record.amount : "");
  if (!fires && record.reason == standing::reason_hours_ended)
    n.reason = "the rule's working hours ended";
  if (!fires && record.reason == standing::reason_group_vanished)
    n.reason = "this group has not been seen for a day";
  n.of_shapes = rule.of_shapes();
  if (n.problem.empty() && !n.of_shapes) {
    n.field = rule.by;
    n.value = about.substr(1);
  }
  const bool listed = n.problem.empty() && !rule.list.empty();
  const standing::listed_value seen = standing::decode_listed(n.value);
  if (listed) {
    n.entry = seen.entry;
    n.value = seen.value;
    if (n.value.empty()) n.field.clear();
  }
  n.count = record.count;
  n.lines = record.lines;
  for (const ulid& id : record.line_ids) {
    const auto quote = record.quotes.find(format(id));
    n.quotes.push_back(quote == record.quotes.end() ? "" : quote->second);
  }
  n.fields = record.fields;
  n.missing = record.missing;
  // Alertmanager rejects an alert that ends before it starts, as it may after the clock is set
  // back.
  n.since = from_unix_ms(fires ? record.since : std::min(record.since, record.resolved));
  n.until = from_unix_ms(record.resolved);
  n.link = alert_link(who, rule, n, record);
  // The ID stays the same if the notification is resent after a crash, and when the alert resolves.
  n.id = to_hex(xxh3_128(who.name + '\n' + about + '\n' + std::to_string(record.since)));
  return n;
}

output::notice sample_notice(const alert_identity& who, const standing::alert_rule& rule,
                             wall_time now) {
  standing::alert_record r;
  r.since = r.resolved = unix_ms(now);
  r.count = rule.of_shapes() || rule.of_calc() ? 1 : rule.of_silence() ? 0 : rule.decisive();
  r.lines = {"This is a test notification. No alert has fired."};
  output::notice n =
      notice_of(who, rule, rule.by.empty() && rule.list.empty() ? "=" : "=test", r, true);
  n.rule += " (test)";
  n.test = true;
  output::notice without_value;  // No line has the invented value, so the link omits it.
  without_value.test = true;
  n.link = alert_link(who, rule, without_value, r);
  for (const std::string& name : output::template_fields(rule.body_template)) {
    n.fields[name] = "test";
  }
  if (rule.changes) n.changes = {"A real notification lists the most significant changes here."};
  return n;
}

alert_sender::alert_sender(env::environment env, const alert_identity& who,
                           standing::alert_source& evaluator, standing::announcement_log& announced,
                           std::size_t target, std::unique_ptr<output::notifier> to,
                           env::event& changed, alert_changes findings)
    : env_(env),
      who_(who),
      evaluator_(evaluator),
      announced_(announced),
      target_(target),
      to_(std::move(to)),
      changed_(changed),
      findings_(std::move(findings)) {}

env::awaitable<void> alert_sender::run() {
  while (!stopping_) {
    std::vector<standing::pending_notice> news = next();
    if (!news.empty()) {
      co_await env_.loop.sleep(grouping_delay);
      if (evaluator_.rule().changes && !stopping_) {
        std::vector<output::notice> due = notices_for(next());
        co_await findings_.look_up(evaluator_.rule(), std::move(due));
      }
      co_await announce();
      const bool ended = co_await env::is_cancelled();
      if (ended) co_return;
      news = next();
    }
    if (news.empty()) note_if_given_up();
    if (!news.empty()) {
      co_await send(std::move(news));
      if (pause_ > duration::zero()) {
        const boot_time until = env_.clock.boot() + pause_;
        while (!stopping_ && env_.clock.boot() < until) {
          (void)co_await changed_.wait_for(until - env_.clock.boot());
          const bool cancelled = co_await env::is_cancelled();
          if (cancelled) co_return;
        }
      }
    } else if (to_->needs_repeats() && env_.clock.boot() >= repeat_at_) {
      co_await repeat();
    } else {
      to_->close_connections();
      (void)co_await changed_.wait_for(std::chrono::seconds(10));
    }
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return;
  }
}

// Earlier alerts come first, so that their resolution cannot end a newer alert.
std::vector<standing::pending_notice> alert_sender::pending() const {
  std::vector<standing::pending_notice> current = evaluator_.pending_notices();
  const auto is_for_another = [this](const auto& news) { return news.target != target_; };
  std::vector<standing::pending_notice> all = announced_.leftovers(current);
  all.insert(all.end(), current.begin(), current.end());
  std::erase_if(all, is_for_another);
  return all;
}

// Saves which alerts are about to be sent, so that they are resolved even if this node then fails.
env::awaitable<void> alert_sender::announce() {
  const boot_time begun = env_.clock.boot();
  bool is_waiting = false;
  while (true) {
    const std::vector<standing::pending_notice> batch = next();
    if (batch.empty() || batch.front().earlier_since) co_return;
    // Announcing the whole backlog at once saves a write for each of its notifications.
    bool has_added = false;
    for (const standing::pending_notice& news : pending()) {
      if (news.fires) has_added = announced_.announce(news) || has_added;
    }
    if (has_added) changed_.notify();
    is_waiting = is_waiting || has_added;
    const boot_time deadline =
        begun + (announced_.is_written() ? announcement_replica_wait : announcement_disk_wait);
    const bool is_saved = announced_.is_saved() && announced_.is_written();
    if (!is_waiting) co_return;
    if (is_saved || env_.clock.boot() >= deadline) break;
    (void)co_await changed_.wait_for(deadline - env_.clock.boot());
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return;
  }
  if (announced_.is_written() && !announced_.has_write_failed()) co_return;
  REACHED("a notification was sent before its announcement was on disk");
  env_.log.warn(
      "sending a notification that is not on disk, so it may stay unresolved if this node fails",
      {{"alert", who_.name}});
}

std::vector<standing::pending_notice> alert_sender::next() const {
  std::vector<standing::pending_notice> mine;
  for (standing::pending_notice& n : pending()) {
    if (!mine.empty() && mine.front().earlier_since && !n.earlier_since) break;
    const auto off = postponed_.find(n.about);
    if (off != postponed_.end() && env_.clock.boot() < off->second) continue;
    mine.push_back(std::move(n));
    const bool singly = one_by_one_ > 0 || evaluator_.rule().of_shapes();
    if (mine.size() == (singly ? 1 : to_->at_once())) break;
  }
  return mine;
}

std::vector<output::notice> alert_sender::notices_for(
    const std::vector<standing::pending_notice>& news) {
  std::vector<output::notice> notices;
  notices.reserve(news.size());
  for (const standing::pending_notice& n : news) {
    INVARIANT(n.target == target_, "K40: a notification goes only to its own receiver");
    INVARIANT(n.earlier_since ? !n.fires : evaluator_.find_record(n.about) != nullptr,
              "A2: a notification is about a known alert, or resolves an earlier one");
    standing::alert_record earlier;
    earlier.since = n.earlier_since.value_or(0);
    earlier.resolved = unix_ms(env_.clock.now());
    if (!n.earlier_since) evaluator_.count_again(n.about, earlier.resolved);
    const standing::alert_record& record = n.earlier_since ? earlier : evaluator_.record(n.about);
    notices.push_back(notice_of(who_, evaluator_.rule(), n.about, record, n.fires));
    if (!n.fires && notices.back().reason.empty()) notices.back().reason = evaluator_.end_reason();
    notices.back().since = std::min(notices.back().since, env_.clock.now());
    notices.back().replaced = evaluator_.is_replaced();
    notices.back().reminder = n.reminder;
    findings_.add_to(notices.back());
  }
  return notices;
}

env::awaitable<void> alert_sender::send(std::vector<standing::pending_notice> news) {
  std::vector<output::notice> notices = notices_for(news);
  // The records may change while the request is in flight.
  std::vector<std::int64_t> starts;
  std::vector<std::string> resolved_keys;
  for (const standing::pending_notice& n : news) {
    starts.push_back(n.earlier_since ? *n.earlier_since : evaluator_.record(n.about).since);
    INVARIANT(!n.fires || evaluator_.rule().of_shapes() ||
                  !announced_.open_keys(n, starts.back()).empty(),
              "A2: a firing alert is announced before it is sent");
    REACHED_IF(n.earlier_since.has_value(),
               "a node resolved an alert that it knew only from an announcement");
    if (n.fires) continue;
    std::ranges::move(announced_.open_keys(n, starts.back()), std::back_inserter(resolved_keys));
  }
  if (one_by_one_ > 0) --one_by_one_;
  const auto outcome = co_await to_->send(std::move(notices));
  // A permanent rejection is reported until the next delivery, but it is not retried.
  const bool abandoned = !outcome && outcome.error().code == errc::conflict;
  if (!outcome && !abandoned) {
    note_failure(outcome.error(), news);
    co_return;
  }
  refusals_ = 0;
  announced_.close(resolved_keys);
  for (std::size_t i = 0; i < news.size(); ++i) {
    if (news[i].fires) announced_.note_delivered(news[i], starts[i]);
    if (!news[i].earlier_since) evaluator_.mark_notified(news[i]);
    postponed_.erase(news[i].about);
  }
  told_ += news.size();
  // Notifications about new patterns are spaced out even if there is a backlog.
  pause_ = evaluator_.rule().of_shapes() ? standing::shape_message_interval : duration::zero();
  retry_.reset();
  if (postponed_.empty()) trouble_.clear();
  if (abandoned) {
    trouble_ = outcome.error().what;
    trouble_at_ = env_.clock.boot();
    failure_ = postponed_.empty() ? failure::given_up : failure::of_notification;
    env_.log.warn("cannot send a notification: giving up",
                  {{"alert", who_.name}, {"err", trouble_}});
    report_given_up();
  }
  changed_.notify();
}

// The report omits the receiver's response, which may quote a line.
void alert_sender::report_given_up() const {
  loss::report(env_, "notification_given_up",
               {.subject = who_.name,
                .topic = standing::only_topic(evaluator_.rule().question),
                .values = {{"receiver", output::shown(address())}}});
}

// An alert that is rejected because of its content must not delay the other alerts.
void alert_sender::note_failure(const error& e, const std::vector<standing::pending_notice>& news) {
  if (e.code == errc::cancelled) return;
  if (trouble_ != e.what) {
    env_.log.warn("cannot send a notification: trying again",
                  {{"alert", who_.name}, {"err", e.what}});
  }
  trouble_ = e.what;
  trouble_at_ = env_.clock.boot();
  failure_ = news.empty() ? failure::of_repeat : failure::of_notification;
  const bool refused = e.code == errc::invalid && ++refusals_ <= refusals_in_a_row;
  if (refused && news.size() > 1) {
    one_by_one_ = news.size();
  } else if (refused && !news.empty()) {
    postponed_[news.front().about] = trouble_at_ + refused_again;
  } else {
    pause_ = retry_.next();
  }
}

// The evaluator withdraws a notification that could not be delivered for too long.
void alert_sender::note_if_given_up() {
  if (trouble_.empty() || failure_ != failure::of_notification || !pending().empty()) return;
  postponed_.clear();
  failure_ = failure::given_up;
  report_given_up();
}

std::vector<standing::pending_notice> alert_sender::to_repeat() const {
  std::vector<standing::pending_notice> all;
  const std::string target = standing::target_key(address());
  for (const standing::alert_key& about : evaluator_.firing()) {
    const standing::alert_record& r = evaluator_.record(about);
    // Skip alerts that have not been sent yet, because they may be muted.
    const auto told = r.told.find(target);
    if (told == r.told.end() || !standing::was_told_firing(told->second)) continue;
    all.push_back({about, target_, r.fired, true});
  }
  return all;
}

env::awaitable<void> alert_sender::repeat() {
  repeat_at_ = env_.clock.boot() + repeat_every;
  std::vector<standing::pending_notice> all = to_repeat();
  for (std::size_t at = 0; at < all.size() && !stopping_; at += to_->at_once()) {
    std::vector<output::notice> notices;
    for (std::size_t i = at; i < std::min(all.size(), at + to_->at_once()); ++i) {
      const auto& about = all[i].about;
      evaluator_.count_again(about, unix_ms(env_.clock.now()));
      notices.push_back(notice_of(who_, evaluator_.rule(), about, evaluator_.record(about), true));
      notices.back().since = std::min(notices.back().since, env_.clock.now());
      findings_.add_to(notices.back());
    }
    const auto outcome = co_await to_->send(std::move(notices));
    if (outcome) continue;
    note_failure(outcome.error(), {});
    co_return;
  }
  if (failure_ == failure::of_repeat && postponed_.empty()) trouble_.clear();
}

}  // namespace oklog::node
