#include "testing/history/reduction.h"

namespace oklog::history {

// Events come last, because removing a feature or a kind of fault changes their numbers.
plan_options reduce(plan_options options, const std::function<bool(const plan&)>& fails) {
  const auto keep_if_it_fails = [&](const plan_options& simpler) {
    if (fails(draw_plan(simpler))) options = simpler;
  };
  for (const feature f : chosen_features(options)) {
    plan_options simpler = options;
    simpler.without_features.insert(f);
    keep_if_it_fails(simpler);
  }
  for (const fault f : all_faults) {
    plan_options simpler = options;
    if (simpler.faults.erase(f) > 0) keep_if_it_fails(simpler);
  }
  for (const fault_event& event : draw_plan(options).events) {
    plan_options simpler = options;
    simpler.without.push_back(event.number);
    keep_if_it_fails(simpler);
  }
  return options;
}

}  // namespace oklog::history
