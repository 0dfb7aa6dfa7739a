#include "features/cases/node/case_search.h"

namespace oklog::node {

env::awaitable<result<>> search_case_data(env::environment env, query_services& node,
                                          api::list_service* lists, pinned_data data, ulid first,
                                          std::string route, http::request r,
                                          http::responder& out) {
  if (route == "fields" && !r.param("name")) {
    co_return fail(errc::invalid, "this route requires the 'name' parameter when searching a case");
  }
  if (!r.param("from") && !r.param("new_since")) r.query.push_back({"from", format(first)});
  // Do not hide audit lines, because a case contains them only if an admin explicitly added them.
  access::principal reader = *r.who;
  reader.role = access::role::node;
  r.who = std::make_shared<const access::principal>(std::move(reader));

  metrics_registry unseen;
  membership alone(env.loop);
  alone.set(std::vector<cluster::member>(1, node.members.self()));
  local_data local(env, nullptr, nullptr, alone, unseen);
  local.use_formats(node.local.formats(), node.local.formats_version());
  local.read_only(std::move(data));
  const match_sources matches(env, local, alone, node.slow);
  client_queries engine(env, local, matches, node.streams, node.slots, alone);
  co_return co_await api::answer_store_route(route, engine, env.clock, r, out, lists);
}

}  // namespace oklog::node
