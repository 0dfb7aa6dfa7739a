#include "node/query/backlog_poller.h"

#include <algorithm>

#include "node/ingest/agent_watch.h"
#include "node/query/store_round.h"
#include "oklog/base/text.h"

namespace oklog::node {
namespace {

constexpr duration ask_while_queried = std::chrono::seconds(1);
constexpr duration ask_at_rest = std::chrono::seconds(30);
// Responses are reused until they reach this age.
constexpr duration holdings_fresh_for = std::chrono::seconds(2);
constexpr duration count_hosts_each = std::chrono::milliseconds(250);
constexpr duration answers_wait = std::chrono::milliseconds(250);

}  // namespace

backlog_poller::backlog_poller(env::environment env, const membership& members,
                               holdings_table* heard_here)
    : env_(env),
      members_(members),
      client_(env),
      book_(heard_here != nullptr ? *heard_here : own_),
      wanted_(env.loop),
      heard_(env.loop) {}

std::string backlog_poller::report(bool silent) const {
  const boot_time now = env_.clock.boot();
  const ulid self = members_.self().id;
  std::string lines;
  for (const auto& [id, heard] : book_.all()) {
    const bool is_silent = now - heard.heard >= agent_silent_after;
    if (heard.by == self || (silent && is_silent)) lines += format(heard, now);
  }
  return lines;
}

void backlog_poller::take(std::string_view lines) {
  const boot_time now = env_.clock.boot();
  while (!lines.empty()) {
    auto heard = parse_heard_holdings(take_until(lines, '\n'), now);
    if (heard) book_.hear(std::move(*heard));
  }
}

env::awaitable<void> backlog_poller::ask(cluster::member m, bool silent) {
  const auto said = co_await client_.ask(format(m.data.api()), silent);
  if (said) take(*said);
  under_way_.erase(m.id);
  heard_.notify();
}

void backlog_poller::ask_others(env::task_group& asking) {
  const boot_time now = env_.clock.boot();
  const bool silent = !asked_all_ || now - *asked_all_ >= ask_at_rest;
  if (silent) asked_all_ = now;
  std::size_t asked = 0;
  for (const cluster::member& m : members_.others()) {
    if (!serves_ingest(m) || ++asked > members_asked_max) continue;
    if (under_way_.emplace(m.id, now).second) asking.spawn(ask(m, silent));
  }
}

// Waits for the nodes that were polled in this round, for at most answers_wait.
env::awaitable<void> backlog_poller::wait_for_answers(boot_time begun) {
  const auto just_asked = [begun](const auto& one) { return one.second >= begun; };
  const boot_time until = begun + answers_wait;
  while (std::any_of(under_way_.begin(), under_way_.end(), just_asked) &&
         env_.clock.boot() < until) {
    (void)co_await heard_.wait_for(until - env_.clock.boot());
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
  }
}

env::awaitable<void> backlog_poller::run() {
  running_ = true;
  env::task_group asking(env_.loop);
  while (true) {
    const boot_time begun = env_.clock.boot();
    ask_others(asking);
    co_await wait_for_answers(begun);
    asked_ = begun;
    heard_.notify();
    book_.forget_silent(begun);
    report_silent_agents(env_, book_, members_);
    co_await env_.loop.sleep(ask_while_queried);
    (void)co_await wanted_.wait_for(ask_at_rest);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
  }
  running_ = false;
  asking.stop();
  co_await asking.join();
}

env::awaitable<void> backlog_poller::refresh() {
  wanted_.notify();
  const boot_time until = env_.clock.boot() + answers_wait;
  while (running_ && env_.clock.boot() - asked_ >= holdings_fresh_for &&
         env_.clock.boot() < until) {
    (void)co_await heard_.wait_for(until - env_.clock.boot());
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
  }
}

env::awaitable<std::vector<source_coverage::holder>> backlog_poller::hosts_with(std::string topic) {
  co_await refresh();
  query q;
  q.topics.push_back(std::move(topic));
  std::vector<source_coverage::holder> all;
  for (const host_backlog& h : hosts_of(q, book_, env_.clock.boot())) all.push_back(holder_of(h));
  co_return all;
}

source_coverage backlog_poller::judge(const query& q) {
  const boot_time now = env_.clock.boot();
  if (!asks_all_hosts(q)) return sources_of(q, hosts_of(q, book_, now), env_.clock.now());
  if (!counted_ || now - *counted_ >= count_hosts_each) {
    all_hosts_ = hosts_of(q, book_, now);
    counted_ = now;
  }
  return sources_of(q, all_hosts_, env_.clock.now());
}

}  // namespace oklog::node
