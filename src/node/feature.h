// How a feature joins a node: through one class, which is given the parts of the core. src/server
// makes them all, and calls their methods in the order in which they stand here. Loop thread only.
#pragma once

#include <functional>
#include <string>

#include "oklog/api/status_api.h"
#include "oklog/base/metrics.h"
#include "oklog/cluster/member.h"
#include "oklog/env/task_group.h"
#include "oklog/http/router.h"
#include "oklog/node/config.h"

namespace oklog::node {

class authorizer;
class disk_watch;
class document_keeper;
class erasure_keeper;
class ingester;
class list_shelf;
class membership;
class new_formats;
class storer;
struct query_services;

// The parts of a node that features build on. They outlive every feature, and so does this.
struct node_core {
  env::environment env;
  env::environment common_time;  // its clock is corrected by the cluster, and dates lines
  const config& settings;
  std::string home;  // the store's directory; without a store, the ingester's
  metrics_registry& registry;
  membership& members;
  const disk_watch& disk;
  authorizer& auth;
  new_formats& formats;
  erasure_keeper& erasures;
  document_keeper& documents;
  query_services& queries;
  ingester* in;       // null if the node has none
  storer* store;      // likewise
  list_shelf* lists;  // null if the node acts as an older version
  // Base URLs, from feature::start() on: for requests to this node itself, and for links to its
  // page.
  std::function<std::string()> own_url;
  std::function<std::string()> page_url;

  // False only in tests, where a node may act as an older version.
  bool knows(cluster::formats format) const { return cluster::keeps_up(settings.reads, format); }
};

class feature {
 public:
  virtual ~feature() = default;

  // Reads its files. The node is no member yet, and an error keeps it from starting.
  virtual env::awaitable<result<>> open() { co_return result<>{}; }
  // Adds what other members must know about this node.
  virtual void describe(cluster::member_data& /*self*/) const {}
  // The node is a member, but neither serves nor stores yet. Tasks run until it stops.
  virtual void start(env::task_group& /*tasks*/) {}
  virtual void add_routes(http::router& routes) = 0;
  // The other members know about this node, and it takes lines.
  virtual void on_ready(env::task_group& /*tasks*/) {}
  // Adds its figures, warnings and notes to those of the core.
  virtual void add_status(api::node_status& /*s*/) const {}
  // The node is stopping, but still serves: this is the time to hand work over.
  virtual env::awaitable<void> drain() { co_return; }
};

}  // namespace oklog::node
