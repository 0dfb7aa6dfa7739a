// Each feature plugs into a node through one subclass of `feature`, which receives the node's core
// components. src/server creates all features and calls their methods in the order declared here.
// Use only on the event loop thread.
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

// The core components that features use. This struct and its components outlive every feature.
struct node_core {
  env::environment env;
  env::environment common_time;  // Has the cluster-corrected clock that timestamps lines.
  const config& settings;
  std::string home;  // The store's directory, or the ingester's if there is no store.
  metrics_registry& registry;
  membership& members;
  const disk_watch& disk;
  authorizer& auth;
  new_formats& formats;
  erasure_keeper& erasures;
  document_keeper& documents;
  query_services& queries;
  ingester* in;       // Null if the node has no ingester.
  storer* store;      // Null if the node has no store.
  list_shelf* lists;  // Null if the node emulates an older version.
  // These return the base URLs of this node's API and web UI. Valid from feature::start() on.
  std::function<std::string()> own_url;
  std::function<std::string()> page_url;

  // Returns false only in tests, where a node may emulate an older version.
  bool knows(cluster::formats format) const { return cluster::keeps_up(settings.reads, format); }
};

class feature {
 public:
  virtual ~feature() = default;

  // Loads the feature's files before the node joins the cluster. An error aborts startup.
  virtual env::awaitable<result<>> open() { co_return result<>{}; }
  // Adds the feature's data to the information that this node gossips.
  virtual void describe(cluster::member_data& /*self*/) const {}
  // Called after joining the cluster, before handling requests or lines. Tasks run until shutdown.
  virtual void start(env::task_group& /*tasks*/) {}
  virtual void add_routes(http::router& routes) = 0;
  // Called once the other nodes know about this node and it accepts lines.
  virtual void on_ready(env::task_group& /*tasks*/) {}
  // Adds the feature's statistics, warnings and notes to the node's status.
  virtual void add_status(api::node_status& /*s*/) const {}
  // Called before the status reads the loss log, to update stalls that no event begins or ends.
  virtual void refresh_stalls() {}
  // Called during shutdown while the node still serves requests, so that work can be handed over.
  virtual env::awaitable<void> drain() { co_return; }
};

}  // namespace oklog::node
