#include "features/standing/node/standing_round.h"

#include <algorithm>

#include "features/standing/alert_controls.h"
#include "oklog/cluster/node_name.h"

namespace oklog::node {
namespace {

constexpr duration standing_fresh_for = std::chrono::seconds(2);
constexpr duration own_wait = std::chrono::seconds(3);  // The timeout for each node.

}  // namespace

standing_round::standing_round(env::environment env, const membership& members,
                               const document_keeper& documents, job_scheduler& ours)
    : env_(env),
      members_(members),
      documents_(documents),
      scheduler_(ours),
      client_(env),
      round_(env.loop, env.clock, standing_fresh_for, [this] { return ask_all(); }) {}

env::awaitable<api::standing_report> standing_round::report() {
  co_await round_.refresh();
  std::map<document::title, std::vector<api::standing_status>> told;
  const auto note = [&told](const std::vector<api::standing_status>& some) {
    for (const api::standing_status& s : some) told[{s.kind, s.name}].push_back(s);
  };
  note(scheduler_.now());
  for (const auto& one : answers_) {
    if (one.answer) note(one.answer->standing);
  }
  api::standing_report all;
  for (const auto& [kind, make] : scheduler_.kinds()) {
    for (const auto& [name, is] : documents_.document_set().all(kind)) {
      const document::title of{kind, name};
      all.standing.push_back(status_of(of, *is, std::move(told[of])));
      standing::describe_controls(documents_.document_set(), env_.clock.now(), all.standing.back());
    }
  }
  for (const auto& [member, answer] : answers_) {
    if (answer) continue;
    all.missing.push_back(
        "node " + describe_member(member) +
        " did not report the status of its alerts and managed outputs: " + answer.error().what);
  }
  co_return all;
}

env::awaitable<void> standing_round::ask_all() {
  auto asking = ask_members<api::standing_report>(
      env_.loop, members_.others(can_run_jobs), own_wait,
      [this](const cluster::member& m) { return client_.own(format(m.data.api()), m.id); });
  auto answers = co_await std::move(asking);
  const bool stopped = co_await env::is_cancelled();
  if (!stopped) answers_ = std::move(answers);
}

// Returns the status from the node that runs the job. If two nodes run it after a network split,
// prefers the node that will keep it.
api::standing_status standing_round::status_of(const document::title& of,
                                               const document::edition& is,
                                               std::vector<api::standing_status> told) const {
  const bool paused = document::is_paused(is.text);
  const cluster::member* const whose = who_runs(of, is, members_.all());
  const std::string first = whose != nullptr ? format(whose->id) : "";
  std::stable_partition(told.begin(), told.end(), [&](const auto& s) { return s.node == first; });
  std::stable_partition(told.begin(), told.end(),
                        [](const auto& s) { return s.state != "waiting"; });
  if (!told.empty() && !paused) return told.front();
  api::standing_status s;
  s.kind = of.kind;
  s.name = of.name;
  s.version = format(is.at);
  s.state = paused ? "paused" : "waiting";
  if (!paused) s.error = who_is_to_run(of, is);
  return s;
}

std::string standing_round::who_is_to_run(const document::title& of,
                                          const document::edition& is) const {
  if (members_.hold().on) return "the cluster is on hold until you run `oklog restore resume`";
  const cluster::member* const whose = who_runs(of, is, members_.all());
  if (whose == nullptr) return "no store is available to run it";
  for (const auto& one : answers_) {
    if (one.member.id == whose->id && !one.answer) {
      return "node " + describe_member(*whose) + ", which should run it, did not respond";
    }
  }
  return "node " + describe_member(*whose) + " will start it shortly";
}

}  // namespace oklog::node
