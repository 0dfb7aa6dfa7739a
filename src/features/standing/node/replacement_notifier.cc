#include "features/standing/node/replacement_notifier.h"

#include <algorithm>
#include <utility>

#include "oklog/env/task_group.h"

namespace oklog::node {
namespace {

constexpr duration old_receivers_tried_for = std::chrono::hours(1);
constexpr duration old_journal_retry_after = std::chrono::seconds(5);

}  // namespace

replacement_notifier::replacement_notifier(env::environment env, const alert_identity& who,
                                           standing::replaced_rule old,
                                           std::unique_ptr<state_journal> journal,
                                           env::event& changed)
    : env_(env),
      who_(who),
      alerts_(std::move(old)),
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
  return std::ranges::any_of(alerts_.pending_notices(), [&](const standing::pending_notice& n) {
    return old.notify[n.target] == address;
  });
}

env::awaitable<void> replacement_notifier::run() {
  result<> outcome = co_await load_state();
  if (outcome) outcome = co_await notify_receivers();
  const bool cancelled = co_await env::is_cancelled();
  if (!outcome && !cancelled) {
    env_.log.warn("cannot finish notifying the receivers of a replaced alert rule",
                  {{"alert", who_.name}, {"err", outcome.error().what}});
  }
  senders_.clear();
  journal_.reset();
  changed_.notify();
}

env::awaitable<result<>> replacement_notifier::load_state() {
  auto pieces = co_await journal_->read();
  while (!pieces) {
    co_await env_.loop.sleep(old_journal_retry_after);
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled || is_overdue()) co_return pieces.error();
    pieces = co_await journal_->read();
  }
  for (const std::string& piece : *pieces) {
    CO_TRY_LET(const standing::alert_state some, standing::alert_state::decode(piece));
    alerts_.load_state(some);
  }
  co_return result<>{};
}

env::awaitable<result<>> replacement_notifier::notify_receivers() {
  if (alerts_.pending_notices().empty()) co_return result<>{};
  const standing::alert_rule& rule = alerts_.rule();
  for (std::size_t i = 0; i < rule.notify.size(); ++i) {
    CO_TRY_LET(auto to,
               output::open_notifier(env_, rule.notify[i], rule.settings, rule.body_template));
    alert_changes unused(env_, http::client(env_), "", nullptr);  // Unused for resolved alerts.
    senders_.push_back(std::make_unique<alert_sender>(env_, who_, alerts_, i, std::move(to),
                                                      changed_, std::move(unused)));
  }
  env::task_group sending(env_.loop);
  for (const auto& sender : senders_) sending.spawn(sender->run());
  result<> outcome;
  bool cancelled = false;
  while (!cancelled) {
    const standing::alert_state delivered = alerts_.take_changes();
    if (!delivered.alerts.empty()) {
      const result<> saved = co_await journal_->add(delivered.encode());
      if (!saved) outcome = with_context("a restart may repeat the notification", saved.error());
    } else if (alerts_.pending_notices().empty()) {
      break;
    } else if (is_overdue()) {
      outcome = fail(errc::timeout, "a receiver has not accepted the notification for an hour");
      senders_.at(alerts_.pending_notices().front().target)->report_given_up();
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
