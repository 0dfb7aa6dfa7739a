#include "features/standing/node/replacement_notifier.h"

#include <algorithm>
#include <utility>

#include "oklog/env/task_group.h"

namespace oklog::node {
namespace {

constexpr duration old_receivers_tried_for = std::chrono::hours(1);
constexpr duration old_journal_retry_after = std::chrono::seconds(5);
constexpr duration old_journal_read_every = std::chrono::seconds(5);
constexpr duration old_journal_watched_for = std::chrono::hours(24);

}  // namespace

replacement_notifier::replacement_notifier(env::environment env, const alert_identity& who,
                                           standing::replaced_rule old,
                                           std::unique_ptr<state_journal> journal,
                                           env::event& changed)
    : env_(env),
      who_(who),
      alerts_(std::move(old)),
      announced_(alerts_, env.random.next()),
      journal_(std::move(journal)),
      changed_(changed),
      give_up_at_(env.clock.boot() + old_receivers_tried_for) {}

bool replacement_notifier::is_failing() const {
  return std::ranges::any_of(senders_, [](const auto& s) { return s->is_retrying(); });
}

bool replacement_notifier::has_open_incidents(const standing::alert_rule& rule,
                                              const std::string& address) const {
  const standing::alert_rule& old = alerts_.rule();
  if (done() || old.settings != rule.settings || !standing::keeps_incidents(old, address)) {
    return false;
  }
  return std::ranges::any_of(pending(), [&](const standing::pending_notice& n) {
    return old.notify[n.target] == address;
  });
}

std::vector<standing::pending_notice> replacement_notifier::pending() const {
  std::vector<standing::pending_notice> all = alerts_.pending_notices();
  const std::vector<standing::pending_notice> earlier = announced_.leftovers(all);
  all.insert(all.end(), earlier.begin(), earlier.end());
  return all;
}

env::awaitable<void> replacement_notifier::run() {
  result<> loaded = co_await load_state();
  co_await finish_round(std::move(loaded));
  const wall_time end = from_unix_ms(alerts_.replaced_ms()) + old_journal_watched_for;
  while (env_.clock.now() < end) {
    co_await env_.loop.sleep(old_journal_read_every);
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) break;
    const auto pieces = co_await journal_->read_new();
    if (!pieces || pieces->empty()) continue;
    give_up_at_ = env_.clock.boot() + old_receivers_tried_for;
    co_await finish_round(merge_state(*pieces));
  }
  journal_.reset();
}

env::awaitable<void> replacement_notifier::finish_round(result<> loaded) {
  result<> outcome = std::move(loaded);
  if (outcome) outcome = co_await notify_receivers();
  const bool cancelled = co_await env::is_cancelled();
  if (!outcome && !cancelled) {
    env_.log.warn("cannot finish notifying the receivers of a replaced alert rule",
                  {{"alert", who_.name}, {"err", outcome.error().what}});
  }
  senders_.clear();
  is_done_ = true;
  changed_.notify();
}

result<> replacement_notifier::merge_state(const std::vector<std::string>& pieces) {
  for (const std::string& piece : pieces) {
    TRY_LET(const standing::alert_state some, standing::alert_state::decode(piece));
    alerts_.load_state(some);
    announced_.load(some.announced);
  }
  return {};
}

env::awaitable<result<>> replacement_notifier::load_state() {
  auto pieces = co_await journal_->read();
  while (!pieces) {
    co_await env_.loop.sleep(old_journal_retry_after);
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled || is_overdue()) co_return pieces.error();
    pieces = co_await journal_->read();
  }
  CO_TRY(merge_state(*pieces));
  announced_.close_resolved_by_older_version();
  co_return result<>{};
}

env::awaitable<result<>> replacement_notifier::notify_receivers() {
  if (pending().empty()) co_return result<>{};
  const standing::alert_rule& rule = alerts_.rule();
  for (std::size_t i = 0; i < rule.notify.size(); ++i) {
    CO_TRY_LET(auto to,
               output::open_notifier(env_, rule.notify[i], rule.settings, rule.body_template));
    alert_changes unused(env_, http::client(env_), "", nullptr);  // Unused for resolved alerts.
    senders_.push_back(std::make_unique<alert_sender>(env_, who_, alerts_, announced_, i,
                                                      std::move(to), changed_, std::move(unused)));
  }
  env::task_group sending(env_.loop);
  for (const auto& sender : senders_) sending.spawn(sender->run());
  result<> outcome;
  bool cancelled = false;
  while (!cancelled) {
    standing::alert_state delivered = alerts_.take_changes();
    delivered.announced = announced_.take_changes();
    if (!delivered.alerts.empty() || !delivered.announced.empty()) {
      const result<> saved = co_await journal_->add(delivered.encode());
      if (!saved) outcome = with_context("a restart may repeat the notification", saved.error());
    } else if (pending().empty()) {
      break;
    } else if (is_overdue()) {
      outcome = fail(errc::timeout, "a receiver has not accepted the notification for an hour");
      senders_.at(pending().front().target)->report_given_up();
      break;
    } else {
      (void)co_await changed_.wait_for(give_up_at_ - env_.clock.boot());
    }
    cancelled = co_await env::is_cancelled();
  }
  sending.stop();
  co_await sending.join();
  co_return outcome;
}

}  // namespace oklog::node
