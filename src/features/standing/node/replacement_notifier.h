// Notifies the receivers of a replaced alert rule that its alerts are resolved. The new rule's job
// runs this on the event loop thread, and the old rule's journal records the deliveries.
#pragma once

#include <memory>
#include <vector>

#include "features/standing/node/alert_sender.h"
#include "features/standing/node/state_journal.h"
#include "features/standing/replaced_alerts.h"

namespace oklog::node {

class replacement_notifier {
 public:
  // `who` and `changed` must outlive this object. `changed` is notified when done() becomes true.
  replacement_notifier(env::environment env, const alert_identity& who, standing::replaced_rule old,
                       std::unique_ptr<state_journal> journal, env::event& changed);

  // Notifies the receivers for up to an hour. For the rest of a day, it then does the same for any
  // alerts that arrive from a node that was still running the old rule.
  env::awaitable<void> run();
  bool done() const { return is_done_; }
  standing::alert_state old_state() const { return alerts_.everything(); }
  // Hides the error's text, because the new rule's team must not see the old rule's receivers.
  bool is_failing() const;
  // Returns true if an old incident must still be resolved at this receiver of the new rule.
  bool has_open_incidents(const standing::alert_rule& rule, const std::string& address) const;

 private:
  env::awaitable<result<>> load_state();
  result<> merge_state(const std::vector<std::string>& pieces);
  std::vector<standing::pending_notice> pending() const;
  env::awaitable<result<>> notify_receivers();
  env::awaitable<void> finish_round(result<> loaded);
  bool is_overdue() const { return env_.clock.boot() >= give_up_at_; }

  env::environment env_;
  const alert_identity& who_;
  standing::replaced_alerts alerts_;
  standing::announcement_log announced_;
  std::unique_ptr<state_journal> journal_;
  env::event& changed_;
  boot_time give_up_at_;
  std::vector<std::unique_ptr<alert_sender>> senders_;
  bool is_done_ = false;
};

}  // namespace oklog::node
