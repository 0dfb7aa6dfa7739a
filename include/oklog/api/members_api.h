// GET /-/cluster: the members of the cluster as one node sees them, in JSON.
//
//   {"self":ULID,                          the node that answers
//    "cluster":{"id":ULID or null,"name":"..." or null},
//    "members":[{"name":ULID,...} ...],    sorted by id
//    "refused":[{"name":ULID,"address":"host:port","cluster":{...},"age_s":N} ...]}
//
// A member has state (alive, suspect, dead, left), self, role, address, api, version, kept_records,
// replication_factor, free (sixteenths of its disk), incarnation, round_trip_ms, health_score, and
// since (RFC 3339) and age_s for its state. "refused" lists nodes of other clusters that recently
// tried to join, or answered at the address of a peer.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "oklog/cluster/member.h"
#include "oklog/http/router.h"

namespace oklog::api {

struct refused_node {
  ulid id;
  cluster::member_data data;
  duration age{};  // since it was last refused
};

struct members_view {
  std::vector<cluster::member> members;  // the node that answers first
  std::vector<refused_node> refused;
  std::map<ulid, std::string> sites;  // of the members that have one
};

std::string members_json(const members_view& view, const env::clock& clock);
// `view` is called on the loop; what is passed outlives the router.
void add_members_route(http::router& routes, std::function<members_view()> view,
                       const env::clock& clock);

}  // namespace oklog::api
