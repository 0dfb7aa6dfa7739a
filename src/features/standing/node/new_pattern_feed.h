// Supplies the input for a rule for new patterns. It first reads the stored matches in the rule's
// look-back period and then follows live matches. Use this code only on the event loop thread.
#pragma once

#include <string>

#include "features/standing/new_pattern_evaluator.h"
#include "features/standing/node/alert_input.h"
#include "features/standing/node/earlier_entries.h"
#include "oklog/api/records_api.h"
#include "oklog/env/event.h"

namespace oklog::node {

class new_pattern_feed final : public alert_input {
 public:
  // `evaluator` must outlive this object.
  new_pattern_feed(env::environment env, feed_setup with,
                   standing::new_pattern_evaluator& evaluator);

  env::awaitable<void> prepare() override { co_return; }
  env::awaitable<void> follow() override;
  env::awaitable<void> run_evaluation() override;
  void describe(api::standing_status& status) const override;

 private:
  env::awaitable<result<>> find_first_line();
  env::awaitable<result<>> follow_once();
  env::awaitable<result<>> hear(const rule_chunk& piece, std::int64_t begun);
  env::awaitable<void> take(const batch& records, bool is_live);
  unseen_entry entry_to_search(const std::string& shape, const ulid& line, bool is_reread) const;
  env::awaitable<void> evaluate();
  std::string trouble() const;
  std::int64_t now() const { return unix_ms(env_.clock.now()); }

  env::environment env_;
  const feed_setup with_;
  standing::new_pattern_evaluator& evaluator_;
  const std::int64_t started_at_ = now();
  bool live_ = false;  // True if the stream has caught up.
  std::string trouble_;
};

}  // namespace oklog::node
