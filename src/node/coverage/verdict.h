// What an answer of the cluster covers (rules K12, K15, K19), from who answered in full and who
// must be accounted for. Pure.
//
//   full      every store and every ingester that counts answered in full
//   degraded  all ingesters did, and of the stores fewer did not than there are copies: whatever
//             they hold is on others that did
//   partial   anything else
//
// An absent ingester makes a result partial only for the time range of its queue. Other results
// keep their state, and get a gap of the kind `ingester_unreachable`.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "node/coverage/response_tally.h"
#include "oklog/base/time.h"
#include "oklog/cluster/member.h"
#include "oklog/cluster/roster.h"

namespace oklog {
struct query;
}

namespace oklog::node {

struct accounting {
  cluster::roster roster;                // of this node's store and of all that answered
  std::vector<cluster::member> members;  // this node itself first
  std::vector<std::string> unmet_peers;  // of this node
  wall_time now;
  boot_time boot;             // the same moment
  std::uint64_t from_ms = 0;  // the window of the query, unix
  std::uint64_t to_ms = 0;
  bool stores_alone = false;     // what ingesters hold does not matter
  const query* asked = nullptr;  // only the floors of its topics count; null: those of all
  // The bucket was looked at (rule B6), so hours that have only left the disks are not missing.
  bool bucket_answered = false;
  coverage of_bucket = {};  // what it lacks, and since when it has lines
  // The low-water marks that this node could rely on at `now`, by ingester (rule K27).
  std::map<ulid, cluster::low_water> marks = {};
};

coverage verdict(const response_tally& called, const accounting& who);

// Whether an answer is complete without these stores (rules K19, K38).
bool complete_without(const std::vector<ulid>& stores, const response_tally& called,
                      const cluster::roster& known);

}  // namespace oklog::node
