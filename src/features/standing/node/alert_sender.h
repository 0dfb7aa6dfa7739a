// Sends a rule's pending notifications to one receiver, and retries until they are accepted. Each
// alert's notifications are sent in order. Use this code only on the event loop thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "features/standing/alert_source.h"
#include "features/standing/announcement_log.h"
#include "features/standing/node/alert_changes.h"
#include "oklog/base/backoff.h"
#include "oklog/env/event.h"
#include "oklog/output/notify.h"

namespace oklog::node {

struct alert_identity {
  std::string name;                   // The name of the rule.
  std::function<std::string()> page;  // Returns the base URL for links to the web UI.
};

// Builds the notification for an alert. `fires` is false if the alert is resolved.
output::notice notice_of(const alert_identity& who, const standing::alert_rule& rule,
                         const standing::alert_key& about, const standing::alert_record& record,
                         bool fires);
// Returns the notification that `oklog alert test` sends.
output::notice sample_notice(const alert_identity& who, const standing::alert_rule& rule,
                             wall_time now);

class alert_sender {
 public:
  // All references must outlive the sender, which waits on `changed`. It notifies `changed` after
  // each delivery, and when `announced` must be saved.
  alert_sender(env::environment env, const alert_identity& who, standing::alert_source& evaluator,
               standing::announcement_log& announced, std::size_t target,
               std::unique_ptr<output::notifier> to, env::event& changed, alert_changes findings);

  // Runs until stop() is called, but finishes any request that is in flight.
  env::awaitable<void> run();
  void stop() { stopping_ = true; }  // The caller must then notify `changed`.

  const std::string& address() const { return evaluator_.rule().notify[target_]; }
  std::uint64_t told() const { return told_; }
  const std::string& trouble() const { return trouble_; }  // Empty if there is no error.
  // Returns false if there is no error, or if the notification that failed has been given up.
  bool is_retrying() const { return !trouble_.empty() && failure_ != failure::given_up; }
  boot_time trouble_since() const { return trouble_at_; }
  void report_given_up() const;

 private:
  enum class failure { of_notification, of_repeat, given_up };

  std::vector<standing::pending_notice> pending() const;
  std::vector<standing::pending_notice> next() const;
  env::awaitable<void> announce();
  std::vector<output::notice> notices_for(const std::vector<standing::pending_notice>& news);
  env::awaitable<void> send(std::vector<standing::pending_notice> news);
  std::vector<standing::pending_notice> to_repeat() const;
  env::awaitable<void> repeat();
  void note_failure(const error& e, const std::vector<standing::pending_notice>& news);
  void note_if_given_up();

  env::environment env_;
  const alert_identity& who_;
  standing::alert_source& evaluator_;
  standing::announcement_log& announced_;
  const std::size_t target_;
  std::unique_ptr<output::notifier> to_;
  env::event& changed_;
  alert_changes findings_;
  std::map<standing::alert_key, boot_time> postponed_;  // When to retry each rejected alert.
  std::size_t one_by_one_ = 0;  // How many alerts to send singly after a rejected batch.
  unsigned refusals_ = 0;       // The number of consecutive rejections.
  backoff retry_{std::chrono::seconds(1), std::chrono::minutes(1)};
  duration pause_{};
  boot_time repeat_at_{};
  std::string trouble_;
  boot_time trouble_at_{};
  failure failure_ = failure::of_notification;  // The cause of `trouble_`, if that is not empty.
  std::uint64_t told_ = 0;
  bool stopping_ = false;
};

}  // namespace oklog::node
