// Who must be accounted for at this moment, as one node knows it.
#pragma once

#include "node/cluster/membership.h"
#include "node/coverage/verdict.h"
#include "oklog/env/env.h"
#include "oklog/query/query.h"

namespace oklog::node {

// Replaces the roster, and adds the marks of `nodes` to it, which are newer than any saved marks.
inline accounting with_roster(accounting nodes, cluster::roster roster) {
  for (const auto& [id, mark] : nodes.marks) {
    const auto known = roster.ingesters().find(id);
    if (known == roster.ingesters().end()) continue;
    cluster::ingester_entry heard = known->second;
    heard.last_word = {heard.incarnation, mark.uptime_ms, mark.ms};
    (void)roster.put(heard);
  }
  nodes.roster = std::move(roster);
  return nodes;
}

// Records which members have stopped or failed since `nodes` was taken, so that a gap can give the
// reason. Members that have returned since then stay down (rule K43).
inline void note_departures(accounting& nodes, const membership& members) {
  for (cluster::member& m : nodes.members) {
    const cluster::member* const latest = members.find(m.id);
    if (in_service(m) && latest != nullptr && !in_service(*latest)) m = *latest;
  }
}

// `known`: by this node's store, and maybe by others. The window in ms, unix. For all topics.
inline accounting account_now(const env::environment& env, const membership& members,
                              cluster::roster known, std::uint64_t from_ms, std::uint64_t to_ms) {
  accounting who;
  for (const cluster::member& m : members.all()) {
    if (const auto mark = members.marks().trusted(m.id, env.clock.boot())) who.marks[m.id] = *mark;
  }
  who.members = members.all();
  who.unmet_peers = members.unmet_peers();
  who.now = env.clock.now();
  who.boot = env.clock.boot();
  who.from_ms = from_ms;
  who.to_ms = to_ms;
  return with_roster(std::move(who), std::move(known));
}

// For the window and the topics of `q`, which outlives the result.
inline accounting account_now(const env::environment& env, const membership& members,
                              cluster::roster known, const query& q) {
  accounting who = account_now(env, members, std::move(known), q.from.ms(), q.to.ms());
  who.asked = &q;
  return who;
}

}  // namespace oklog::node
