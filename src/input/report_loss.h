// Lets an input report a loss under the topic that its lines go to.
#pragma once

#include <utility>

#include "oklog/input/input.h"
#include "oklog/loss/report.h"
#include "oklog/record/topic_template.h"

namespace oklog::input {

// `e.topic` is the input's setting, so it may be a template, or empty for the agent's topic.
inline void report_loss(const env::environment& env, const sink& to, loss::kind_code code,
                        loss::event e) {
  if (e.topic.empty()) e.topic = to.defaults().topic;
  if (is_topic_template(e.topic)) e.topic.clear();
  loss::report(env, code, std::move(e));
}

}  // namespace oklog::input
