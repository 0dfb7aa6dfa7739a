#include "agent/loss_reporter.h"

#include "oklog/base/hash.h"
#include "oklog/env/repeat.h"

namespace oklog::node {
namespace {

constexpr duration check_losses_each = std::chrono::seconds(1);
constexpr duration send_changes_each = std::chrono::seconds(2);

}  // namespace

loss_reporter::loss_reporter(agent_parts& parts, std::string topic)
    : parts_(parts), topic_(std::move(topic)) {
  // Agents on one machine may share an ID, but not a spool. A spool in memory lasts for one run.
  const std::string& spool = parts.store.directory();
  const std::string instance = spool.empty() ? format_rfc3339(parts.env.clock.now()) : spool;
  id_ = parts.held.said.agent + "#" + std::to_string(xxh3_64(instance) % 1'000'000);
  parts.held.losses = [this] { return message(); };
  // Saving has its own task, so that the entries are still sent while the disk hangs.
  env::scheduler& loop = parts.env.loop;
  parts.tasks.spawn(
      env::every(loop, check_losses_each, [&parts] { return parts.env.losses->tick(); }));
  parts.tasks.spawn(env::every(loop, check_losses_each, [this] { return check(); }));
}

env::awaitable<void> loss_reporter::check() {
  if (!leaving_ && parts_.env.clock.boot() - sent_at_ >= send_changes_each) send_if_due();
  co_return;
}

void loss_reporter::leave() {
  leaving_ = true;
  send_if_due();
}

void loss_reporter::send_if_due() {
  const boot_time now = parts_.env.clock.boot();
  const bool may_repeat = leaving_ || now - sent_at_ >= loss::agents_repeat_every;
  bool repeats = false;
  std::string summary;
  for (const loss::entry& e : parts_.env.losses->entries()) {
    summary.append(e.code).append(e.subject).append(std::to_string(e.times));
    summary.append(e.ongoing ? "+" : "-").append(e.problem ? "!" : " ");
    repeats |= e.ongoing && may_repeat;
  }
  if (summary == sent_ && !repeats) return;
  sent_ = std::move(summary);
  sent_at_ = now;
  parts_.held.losses_number = ++parts_.held.number;
  parts_.news.notify();
}

session::losses loss_reporter::message() const {
  const session::holdings& held = parts_.held.said;
  session::losses l{id_, held.host, held.topics.empty() ? topic_ : "",
                    parts_.env.losses->entries()};
  if (held.topics.size() == 1) l.topic = held.topics.front();
  const std::chrono::milliseconds offset(parts_.sink.clock_offset_ms());
  for (loss::entry& e : l.entries) {
    for (wall_time* time : {&e.from, &e.to, &e.began, &e.last}) *time += offset;
    e.ongoing = e.ongoing && !leaving_;
  }
  return l;
}

}  // namespace oklog::node
