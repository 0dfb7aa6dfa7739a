#include "node/ingest/agent_watch.h"

#include <algorithm>
#include <utility>

#include "oklog/base/hash.h"
#include "oklog/base/size_text.h"
#include "oklog/loss/kinds.h"
#include "oklog/loss/log.h"
#include "oklog/record/topic.h"

namespace oklog::node {
namespace {

const std::string& agent_name(const session::holdings& h) {
  return h.host.empty() ? h.agent : h.host;
}

duration stuck_after() {
  static const auto threshold = loss::find_kind("agent_stuck")->problem_after;
  return threshold.value_or(duration::zero());
}

// This reports an event instead of holding a stall, so that an admin can dismiss it.
void report_if_stuck(const env::environment& env, const session::holdings& h, boot_time since) {
  const duration lasted = env.clock.boot() - since;
  if (h.leaving || h.lines == 0 || lasted < stuck_after()) return;
  loss::report(env, "agent_stuck",
               {.subject = agent_name(h),
                .topic = h.topics.size() == 1 ? h.topics.front() : "",
                .from = env.clock.now() - lasted,
                .values = {{"waiting", with_commas(h.lines)}},
                .lasted = lasted});
}

// An agent whose whole spool was deleted cannot know that it has run before, but the node may.
void report_if_spool_is_missing(ingester& in, const session::holdings& h) {
  const auto known = in.holdings().all().find(h.agent);
  if (h.new_spool_ms == 0 || known == in.holdings().all().end()) return;
  const session::holdings& before = known->second.said;
  // Agents with the same ID may be running side by side.
  const bool overlaps = before.at_ms > h.new_spool_ms;
  if (before.spool != h.spool || before.new_spool_ms == h.new_spool_ms || overlaps) return;
  loss::report(
      in.environment(), "spool_missing",
      {.subject = agent_name(h), .topic = before.topics.size() == 1 ? before.topics.front() : ""});
}

}  // namespace

// Old lines use another session, so only the reports show that a backlog is moving.
void agent_watch::hear(session::holdings now) {
  const bool has_moved = now.lines < last_.lines || now.until_ms > last_.until_ms;
  const bool was_waiting = last_.lines > set_aside_;
  if (last_.agent.empty()) report_if_spool_is_missing(in_, now);
  last_ = now;
  in_.hear(std::move(now));
  if (has_moved || !was_waiting || has_problem_) note_progress();
  report_if_stuck(in_.environment(), last_, progressed_);
}

void agent_watch::note_progress() {
  const boot_time now = in_.environment().clock.boot();
  if (last_.agent.empty() || now - std::exchange(progressed_, now) < stuck_after()) return;
  loss::report_end(in_.environment(), "agent_stuck", agent_name(last_));
}

void agent_watch::note_held_back() {
  note_progress();
  const auto known = in_.holdings().all().find(last_.agent);
  if (known != in_.holdings().all().end()) in_.hear(known->second.said);
}

void agent_watch::hear(session::losses l, const line_sender& who) {
  has_problem_ = false;
  set_aside_ = 0;
  if (!valid_topic(l.topic) || !who.may_write(l.topic)) l.topic.clear();
  std::vector<loss::entry> allowed;
  for (loss::entry& e : l.entries) {
    // The log identifies an agent's entries without their topics, because `l.topic` can change.
    if (!e.topic.empty()) e.id ^= xxh3_64(e.topic) >> 32;
    if (!valid_topic(e.topic)) e.topic = l.topic;
    if (!e.topic.empty() && !who.may_write(e.topic)) continue;
    has_problem_ |= e.problem;
    if (e.code == "lines_set_aside") set_aside_ = e.lines;
    allowed.push_back(std::move(e));
  }
  // An agent chooses its own ID, so only the token's name can keep agents of different teams apart.
  const auto token = who.signature();
  in_.environment().losses->accept(token ? *token + "/" + l.agent : l.agent, l.host,
                                   std::move(allowed));
}

void report_silent_agents(const env::environment& env, const holdings_table& known,
                          const membership& members) {
  for (const auto& [id, report] : known.all()) {
    // The node that received the last report is responsible, as long as that node is up.
    const auto is_responsible = [by = report.by](const cluster::member& m) {
      return m.id == by && in_service(m);
    };
    if (report.said.lines == 0 || std::ranges::any_of(members.others(), is_responsible)) continue;
    report_if_stuck(env, report.said, report.heard);
  }
}

}  // namespace oklog::node
