// Records the matches that arrived too late for one alert rule. It reports them to the loss log,
// and keeps their total for the rule's status. Use it only on the event loop thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "features/standing/alert_state.h"
#include "features/standing/standing_api.h"
#include "oklog/api/late_matches.h"
#include "oklog/env/env.h"

namespace oklog::node {

// Returns the late lines that a rule needs from its stream. The stream counts any older matches.
api::late_request late_request_for(const standing::alert_rule& rule);

class late_record {
 public:
  // `rule` must outlive this object.
  late_record(env::environment env, std::string name, const standing::alert_rule& rule);

  void load(const standing::late_total& saved) { total_.merge(saved); }
  void add(const api::late_tally& tally);
  const standing::late_total& total() const { return total_; }
  // Returns the total if it must be saved, and otherwise an empty total. Changes are returned at a
  // limited rate unless `is_last` is true.
  standing::late_total take_changes(bool is_last);
  void describe(api::standing_status& status) const;

 private:
  bool is_relevant() const;

  env::environment env_;
  const std::string name_;
  const standing::alert_rule& rule_;
  const std::string topic_;
  standing::late_total total_;
  bool changed_ = false;
  boot_time next_save_{};
  std::optional<boot_time> unchecked_at_;  // The last time that late lines were not examined.
};

}  // namespace oklog::node
