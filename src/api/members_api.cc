#include "oklog/api/members_api.h"

#include <algorithm>

#include "oklog/api/route_list.h"
#include "oklog/base/json_fields.h"
#include "oklog/cluster/abilities.h"
#include "oklog/cluster/identity.h"
#include "oklog/cluster/node_name.h"

namespace oklog::api {
namespace {

ordered_json describe(const cluster::identity& who) {
  ordered_json j;
  j["id"] = who.cluster == ulid{} ? ordered_json() : ordered_json(format(who.cluster));
  j["name"] = who.name.empty() ? ordered_json() : ordered_json(who.name);
  return j;
}

ordered_json describe(const refused_node& r) {
  ordered_json j;
  j["name"] = format(r.id);
  j["address"] = format(r.data.gossip);
  j["cluster"] = describe(identity_of(r.data));
  j["age_s"] = in_whole_seconds.write(r.age);
  return j;
}

ordered_json describe(const cluster::member& m, bool self, const env::clock& clock) {
  const duration age = std::max(duration::zero(), clock.boot() - m.since);
  ordered_json j;
  j["name"] = format(m.id);
  const std::string node_name = node_name_of(m.data);
  j["node_name"] = node_name.empty() ? ordered_json() : ordered_json(node_name);
  j["state"] = std::string(name(m.state));
  j["self"] = self;
  j["role"] = std::string(name(m.data.role));
  j["address"] = format(m.data.gossip);
  j["api"] = format(m.data.api());
  j["tls"] = takes_tls(m.data);
  j["version"] = m.data.version;
  j["kept_records"] = m.data.kept_records;
  j["replication_factor"] = m.data.replication_factor;
  j["free"] = m.data.free_sixteenths == cluster::free_unknown
                  ? ordered_json()
                  : ordered_json(m.data.free_sixteenths);
  j["incarnation"] = m.incarnation;
  const bool measured = m.round_trip > duration::zero();
  j["round_trip_ms"] =
      measured ? ordered_json(std::chrono::duration<double, std::milli>(m.round_trip).count())
               : ordered_json();
  j["health_score"] = m.score;
  j["since"] = format_rfc3339(std::chrono::floor<std::chrono::seconds>(clock.now() - age));
  j["age_s"] = in_whole_seconds.write(age);
  return j;
}

}  // namespace

std::string members_json(const members_view& view, const env::clock& clock) {
  const std::vector<cluster::member>& members = view.members;
  std::vector<const cluster::member*> sorted;
  sorted.reserve(members.size());
  for (const cluster::member& m : members) sorted.push_back(&m);
  std::sort(sorted.begin(), sorted.end(), [](auto* a, auto* b) { return a->id < b->id; });
  ordered_json all = ordered_json::array();
  for (const cluster::member* m : sorted) {
    all.push_back(describe(*m, m == &members.front(), clock));
    if (view.sites.contains(m->id)) all.back()["site"] = view.sites.at(m->id);
  }
  ordered_json state;
  state["self"] = members.empty() ? ordered_json() : ordered_json(format(members.front().id));
  const cluster::identity who =
      members.empty() ? cluster::identity{} : identity_of(members.front().data);
  state["cluster"] = describe(who);
  state["members"] = std::move(all);
  state["refused"] = ordered_json::array();
  for (const refused_node& r : view.refused) state["refused"].push_back(describe(r));
  return json_text(state, 2) + "\n";
}

void add_members_route(http::router& routes, std::function<members_view()> view,
                       const env::clock& clock) {
  add_route(routes, http::method::get, "/-/cluster",
            [view = std::move(view), &clock](const http::request&, http::responder& out) {
              return out.send_json(200, members_json(view(), clock), http::json_headers::utf8);
            });
}

}  // namespace oklog::api
