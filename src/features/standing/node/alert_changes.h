// Looks up what has changed in the services of a rule's alerts, for their messages. The findings
// are never saved. Loop thread only.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "features/standing/alert_source.h"
#include "node/erasures/erasure_source.h"
#include "oklog/http/client.h"
#include "oklog/output/notify.h"

namespace oklog::node {

// How long all messages of a rule to one target may wait for their findings, in any minute.
inline constexpr duration changes_patience = std::chrono::seconds(5);

class alert_changes {
 public:
  // `erasures` outlives it, and may be null.
  alert_changes(env::environment env, http::client client, std::string own_api,
                const erasure_source* erasures);

  // For those that fire. A failure becomes a sentence of the message.
  env::awaitable<void> look_up(const standing::alert_rule& rule, std::vector<output::notice> all);
  void add_to(output::notice& n);

 private:
  struct looked_up {
    boot_time used;
    std::vector<std::string> texts;
  };
  void forget_if_erased();

  env::environment env_;
  http::client client_;
  std::string own_api_;
  const erasure_source* erasures_;
  erasures_ptr obeyed_;
  std::map<std::string, looked_up> by_notice_;  // by its id, for retries and repeats
  boot_time minute_ends_{};
  duration patience_left_{};
};

}  // namespace oklog::node
