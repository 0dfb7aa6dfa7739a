// Supplies the input for a "calc" rule by querying the cluster for the calculated number several
// times per window. It also follows the matches that arrive too late for the next regular query.
// Use this code only on the event loop thread.
#pragma once

#include <optional>
#include <string>

#include "features/standing/alert_evaluator.h"
#include "features/standing/node/alert_input.h"
#include "oklog/env/event.h"

namespace oklog::node {

class calc_feed final : public alert_input {
 public:
  // `evaluator` must outlive this object.
  calc_feed(env::environment env, feed_setup with, standing::alert_evaluator& evaluator)
      : env_(env), with_(std::move(with)), evaluator_(evaluator) {}

  env::awaitable<void> prepare() override { co_return; }
  env::awaitable<void> follow() override;
  env::awaitable<void> run_evaluation() override;
  void describe(api::standing_status& status) const override;

 private:
  env::awaitable<void> evaluate();
  env::awaitable<result<>> follow_once();
  env::awaitable<result<>> hear(const rule_chunk& piece);
  env::awaitable<result<>> judge_windows();
  env::awaitable<result<>> judge_window(wall_time end);

  env::environment env_;
  const feed_setup with_;
  standing::alert_evaluator& evaluator_;
  boot_time ask_at_{};
  wall_time judged_to_{};  // The end of the last window that was evaluated.
  // The end of the last window that includes all late matches since the previous evaluation.
  std::optional<wall_time> late_window_end_;
  bool judged_ = false;  // True if the last evaluation succeeded.
  bool too_few_lines_ = false;
  std::string trouble_;
};

}  // namespace oklog::node
