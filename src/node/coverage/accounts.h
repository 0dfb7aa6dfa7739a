// Who must be accounted for at this moment, as one node knows it.
#pragma once

#include "node/cluster/membership.h"
#include "node/coverage/verdict.h"
#include "oklog/env/env.h"
#include "oklog/query/query.h"

namespace oklog::node {

// `known`: by this node's store, and maybe by others. The window in ms, unix. For all topics.
inline accounting account_now(const env::environment& env, const membership& members,
                              cluster::roster known, std::uint64_t from_ms, std::uint64_t to_ms) {
  accounting who;
  // What ingesters have just said is newer than what any store has on its disk.
  std::vector<cluster::ingester_entry> heard;
  for (const auto& [id, e] : known.ingesters()) {
    const auto sure = members.marks().trusted(id, env.clock.boot());
    if (!sure) continue;
    heard.push_back(e);
    heard.back().last_word = {e.incarnation, sure->uptime_ms, sure->ms};
  }
  for (const cluster::ingester_entry& e : heard) (void)known.put(e);
  who.roster = std::move(known);
  who.members = members.all();
  who.unmet_peers = members.unmet_peers();
  who.now = env.clock.now();
  who.boot = env.clock.boot();
  who.from_ms = from_ms;
  who.to_ms = to_ms;
  return who;
}

// For the window and the topics of `q`, which outlives the result.
inline accounting account_now(const env::environment& env, const membership& members,
                              cluster::roster known, const query& q) {
  accounting who = account_now(env, members, std::move(known), q.from.ms(), q.to.ms());
  who.asked = &q;
  return who;
}

}  // namespace oklog::node
