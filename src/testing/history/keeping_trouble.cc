#include "testing/history/keeping_trouble.h"

namespace oklog::history {

using namespace std::chrono_literals;

env::awaitable<void> keeping_trouble::run() {
  std::multimap<duration, std::pair<fault_event, bool>> steps;
  for (const fault_event& e : plan_.events) {
    if (!is_of_keeping(e.what)) continue;
    steps.emplace(e.at, std::pair(e, true));
    if (e.lasts > 0s) steps.emplace(e.at + e.lasts, std::pair(e, false));
  }
  const duration begun = world_.elapsed();
  for (const auto& [at, step] : steps) {
    co_await world_.loop().sleep(begun + at - world_.elapsed());
    const bool stopped = co_await env::is_cancelled();
    if (stopped || healed_) break;
    apply(step.first, step.second);
  }
}

void keeping_trouble::apply(const fault_event& e, bool on) {
  const auto pick = [&e](std::initializer_list<duration> choices) {
    return *(choices.begin() + e.amount % choices.size());
  };
  // Always skew the same node, because the cluster would trust several wrong clocks that agree.
  const std::size_t skewed_node = plan_.seed % plan_.roles.size();
  if (e.what == fault::rules) return person_.change_rule(e.where, e.amount);
  if (e.what == fault::leap) {
    objects_.add_neighbour();
    // A restarted node that reaches no other store eventually trusts its own clock (rule R8).
    if (plan_.combined && nodes_.starts(skewed_node) != starts_when_skewed_) {
      set_clock_error(nodes_.host(skewed_node), 0s);
    }
    return nodes_.leap(pick({70min, 3h, 7h, 13h, 25h, 30h, 50h, 80h}));
  }
  if (e.what == fault::clock_ahead) {
    const duration error = pick({40 * 24h, 365 * 24h});
    starts_when_skewed_ = nodes_.starts(skewed_node);
    return set_clock_error(nodes_.host(skewed_node), on ? error : 0s);
  }
  sim::s3_faults& faults = nodes_.bucket().faults();
  const double share = on ? static_cast<double>(1 + e.amount % 9) / 10 : 0;
  switch (e.what) {
    case fault::bucket_away:
      if (e.amount % 3 == 0) faults.away = on;
      if (e.amount % 3 == 1) world_.net().refuse(nodes_.bucket().host().name(), on);
      if (e.amount % 3 == 2) on ? nodes_.bucket().host().pause() : nodes_.bucket().host().resume();
      return;
    case fault::bucket_slow:
      faults.delay = on ? pick({50ms, 300ms, 2s, 8s, 40s}) : 0s;
      return;
    case fault::bucket_throttled:
      faults.throttled = share;
      return;
    case fault::bucket_loses:
      return objects_.lose(e.amount, e.other);
    case fault::bucket_clock: {
      const duration error = pick({16min, -16min, 3h, -3h, 72h, -72h});
      return set_clock_error(nodes_.bucket().host(), on ? error : 0s);
    }
    case fault::bucket_deaf:
      faults.deaf = on;
      return;
    case fault::bucket_mute:
      faults.answer_lost = share;
      return;
    case fault::bucket_halves:
      faults.half_stored = share / 2;
      return;
    case fault::bucket_lags:
      faults.listing_lag = on ? plan_.settings.st.bucket.timing.hold / 3 : 0s;
      return;
    default:
      return;
  }
}

void keeping_trouble::set_clock_error(sim::host& machine, duration error) {
  machine.step_wall_clock(error - std::exchange(clock_errors_[machine.name()], error));
}

void keeping_trouble::heal() {
  healed_ = true;
  for (const auto& [name, error] : clock_errors_) set_clock_error(world_.at(name), 0s);
  if (!plan_.bucket) return;
  sim::s3_server& server = nodes_.bucket();
  server.faults() = {.page_keys = server.faults().page_keys};
  server.host().resume();
  world_.net().refuse(server.host().name(), false);
}

}  // namespace oklog::history
