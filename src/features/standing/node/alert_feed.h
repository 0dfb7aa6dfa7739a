// Supplies an alert's evaluator with stored and live matches and the current time. When lines seem
// to be missing, it also queries the cluster for counts. Use it only on the event loop thread.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "features/standing/alert_evaluator.h"
#include "features/standing/node/alert_input.h"
#include "oklog/api/list_api.h"
#include "oklog/api/records_api.h"
#include "oklog/env/event.h"
#include "oklog/query/grouping.h"

namespace oklog::node {

api::alert_status status_of_alert(const standing::alert_evaluator& evaluator,
                                  const standing::alert_key& about, std::int64_t now);

class alert_feed final : public alert_input {
 public:
  // `evaluator` and `lists` must outlive this object. `lists` may be null.
  alert_feed(env::environment env, feed_setup with, standing::alert_evaluator& evaluator,
             api::list_service* lists);

  // For a new silence rule, tries to look up the "by" values of the last day.
  env::awaitable<void> prepare() override;
  env::awaitable<void> follow() override;
  env::awaitable<void> run_evaluation() override;
  void describe(api::standing_status& status) const override;

 private:
  std::string trouble() const;
  duration behind() const;
  env::awaitable<result<>> find_list();
  env::awaitable<result<>> follow_once();
  env::awaitable<result<>> hear(const rule_chunk& piece);
  env::awaitable<void> take(const batch& records, bool stored);
  void note_coverage(const coverage& covered);
  void note_progress(const rule_chunk& piece);
  env::awaitable<void> check_lasting_gaps();
  env::awaitable<void> evaluate();
  env::awaitable<void> find_complete();
  env::awaitable<void> ask_whether_complete(std::int64_t at);
  env::awaitable<void> confirm_silence();
  std::int64_t now() const { return unix_ms(env_.clock.now()); }

  env::environment env_;
  const feed_setup with_;
  standing::alert_evaluator& evaluator_;
  api::list_service* lists_;
  list_ptr list_;  // The rule's list, once it has been loaded.
  const bool by_field_;
  grouping by_;
  std::map<std::string, field_name> template_fields_;
  const std::int64_t over_;
  const std::int64_t delay_;
  std::int64_t complete_to_ = 0;
  bool past_given_ = false;  // True once the stored matches have been read.
  bool live_ = false;        // True if the stream has caught up.
  bool again_ = false;       // True if the stream missed lines and must be restarted.
  boot_time heard_at_{};
  std::optional<boot_time> whole_since_;  // Since when all nodes have been responding.
  boot_time ask_at_{};
  std::vector<std::string> missing_;
  coverage_gaps stream_gaps_;
  coverage_gaps harmless_gaps_;  // The stream had these gaps when a query was complete.
  boot_time check_gaps_at_{};
  std::string trouble_;
  std::uint64_t matches_ = 0;
  std::uint64_t without_field_ = 0;
};

}  // namespace oklog::node
