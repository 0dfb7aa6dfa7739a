// Feeds an alert on a calculated number: it asks the cluster for that number several times in each
// window. Loop thread only.
#pragma once

#include <string>

#include "features/standing/alert_evaluator.h"
#include "features/standing/node/alert_input.h"
#include "oklog/env/event.h"

namespace oklog::node {

class calc_feed final : public alert_input {
 public:
  // `evaluator` outlives it.
  calc_feed(env::environment env, feed_setup with, standing::alert_evaluator& evaluator)
      : env_(env), with_(std::move(with)), evaluator_(evaluator) {}

  env::awaitable<void> prepare() override { co_return; }
  env::awaitable<void> follow() override { co_return; }
  env::awaitable<void> run_evaluation() override;
  void describe(api::standing_status& status) const override;

 private:
  env::awaitable<void> evaluate();
  env::awaitable<result<>> judge_window();

  env::environment env_;
  const feed_setup with_;
  standing::alert_evaluator& evaluator_;
  boot_time ask_at_{};
  bool judged_ = false;  // at the last attempt
  std::string trouble_;
};

}  // namespace oklog::node
