// Declares the components of a node. node.cc creates, connects, starts and stops them.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "agent/own_agent.h"
#include "node/access/own_host_names.h"
#include "node/access/peer_caller.h"
#include "node/access/tls_ports.h"
#include "node/cluster/common_clock.h"
#include "node/cluster/gossip.h"
#include "node/cluster/membership.h"
#include "node/cluster/new_formats.h"
#include "node/cluster/store_clocks.h"
#include "node/disk/disk_watch.h"
#include "node/documents/document_keeper.h"
#include "node/erasures/erasure_keeper.h"
#include "node/ingest/ingester.h"
#include "node/ingest/live.h"
#include "node/query/query_services.h"
#include "node/store/column_forecast.h"
#include "node/store/column_switch.h"
#include "node/store/replicas.h"
#include "node/store/storer.h"
#include "node/upkeep/upkeep.h"
#include "node/upkeep/verify.h"
#include "oklog/api/members_api.h"
#include "oklog/base/version.h"
#include "oklog/http/server.h"
#include "oklog/loss/log.h"
#include "ports/port.h"
#include "server/dismissal_keeper.h"
#include "server/feature_set.h"
#include "server/link_watch.h"
#include "server/node.h"
#include "server/sign_out_keeper.h"
#include "server/slice_keeper.h"
#include "server/status.h"

namespace oklog::node {

cluster::role role_of(const config& c);

class process::impl {
 public:
  impl(env::environment env, config c)
      : config_(std::move(c)),
        time_(env.clock),
        losses_({time_, env.fs, env.net, env.loop, env.random, env.log}, registry_),
        disk_(losses_.environment(env), config_.disk_reserve, registry_),
        tls_(losses_.environment(env), config_.tls, registry_),
        env_(tls_.environment(disk_.environment())),
        http_metrics_(registry_),
        members_(env.loop),
        keys_(config_.access.own_key),
        caller_(env_, config_, members_, keys_, [this] { return tls_.files().keys(); }),
        authorizer_(losses_.environment(env), config_, keys_, members_, registry_),
        gossip_(env, config_.gossip, members_, registry_),
        loops_(env.loop),
        taking_(env.loop),
        gossiping_(env.loop),
        serving_(env.loop),
        stop_(env.loop) {
    env_.log.count_dropped(registry_.make_counter(
        "oklog_log_lines_dropped_total",
        "Lines of the node's own log that were dropped because stderr was not being read."));
    limits_.hosts = config_.api_hosts;
    limits_.requires_tls = config_.tls.require;
    env_.self = &caller_;  // All components created after this point use `caller_`.
    gossip_.on_keys([this](const cluster::keyring& ring) { keys_.set(ring); });
    registry_
        .make_gauge("oklog_build_info", "Always 1. The label shows the running version.",
                    {{"version", OKLOG_VERSION}})
        .set(1);
  }

  env::awaitable<int> run();
  void stop() {
    stopping_ = true;
    stop_.notify();
  }
  void reload() {
    if (!ready_ || stopping_) return;
    loops_.spawn(gossip_.reload());
    loops_.spawn(authorizer_.reload());
    loops_.spawn(tls_.files().read_again());
    if (agent_) agent_->reload();
  }

  named_addresses addresses_;
  bool ready_ = false;
  const config_state* config_state_ = nullptr;
  const http::router& routes() const { return routes_; }
  void make_agent(local_inputs what);
  loss::log& losses() { return losses_; }

 private:
  env::awaitable<result<>> open();
  env::awaitable<result<>> open_erasures(std::string home);
  env::awaitable<void> open_columns();
  env::awaitable<void> find_denied_files();
  void follow_formats();
  env::awaitable<result<>> open_documents(std::string home);
  void note_tls_failure(const env::tls_failure& failure);
  env::awaitable<result<>> open_lists(std::string home);
  std::vector<api::notice> column_notes() const;
  result<> listen();
  env::awaitable<result<>> start();
  env::awaitable<void> publish_free_space();
  env::awaitable<void> follow_host_name();
  env::awaitable<void> refuse_foreign_hosts();
  // Returns an environment with the cluster-corrected clock, which is used to timestamp lines.
  env::environment in_common_time() {
    return {time_, env_.fs, env_.net, env_.loop, env_.random, env_.log, env_.self, env_.losses};
  }
  void look_at_clock();
  env::awaitable<void> check_clock();
  bool has_other_nodes() const;
  bool keeps_records() const;
  bool start_counted() const;
  env::awaitable<void> finish_pushes(boot_time until);
  env::awaitable<void> hand_over(boot_time until);
  env::awaitable<void> retire_if_drained(bool left_with_records);
  void make_upkeep();
  void add_routes();
  node_core core(std::string home);
  std::string page_address() const;
  api::members_view members_now() const;
  env::awaitable<void> take_new_id();
  env::awaitable<result<>> announce();
  env::awaitable<result<>> open_for_lines();
  env::awaitable<result<>> begin_agent();
  // Shuts the node down gracefully. Returns false if received lines could not be written to disk.
  env::awaitable<bool> drain();
  ulid self_id() const;
  cluster::member self() const;
  std::string not_ready() const;
  peer_clocks& clocks() const { return storer_ ? storer_->roster().clocks() : clock_->clocks(); }

  config config_;
  metrics_registry registry_;
  common_clock time_;
  loss::log losses_;
  disk_watch disk_;
  tls_ports tls_;
  env::environment env_;  // Routes file access through `disk_` and listeners through `tls_`.
  http::server_metrics http_metrics_;
  std::optional<own_host_names> host_names_;  // Set only for an open node on loopback.
  http::server_limits limits_;
  http::router routes_;
  http::router otlp_routes_;  // The routes of the -ingest.otlp port.
  live_feed live_;
  membership members_;
  std::optional<link_watch> links_;  // Set once the node has started to gossip.
  cluster_keys keys_;
  peer_caller caller_;
  authorizer authorizer_;
  gossip gossip_;
  std::unique_ptr<erasure_keeper> erasures_;  // Must outlive all readers and writers of lines.
  std::unique_ptr<ingester> ingester_;
  std::unique_ptr<inlet> inlet_;      // Null if the node has no ingester.
  std::unique_ptr<own_agent> agent_;  // Null if the node reads no local logs.
  std::vector<std::unique_ptr<port>> ports_;
  std::unique_ptr<storer> storer_;
  std::unique_ptr<store_clocks> clock_;  // Set only if the node has no store.
  std::unique_ptr<new_formats> formats_;
  std::unique_ptr<column_switch> columns_;     // Null without a store or support for columns.
  std::unique_ptr<column_forecast> forecast_;  // Null whenever `columns_` is null.
  std::unique_ptr<list_shelf> lists_;          // Null if the node emulates an older version.
  std::unique_ptr<document_keeper> documents_;
  std::unique_ptr<slice_keeper> slices_;  // Null if the node has no store.
  std::unique_ptr<query_services> queries_;
  std::optional<feature_set> features_;
  std::unique_ptr<replicas> replicas_;
  std::unique_ptr<upkeep> upkeep_;
  std::unique_ptr<verifier> verifier_;
  denied_files denied_;
  std::unique_ptr<status_reporter> status_;
  std::unique_ptr<dismissal_keeper> dismissals_;
  std::unique_ptr<sign_out_keeper> sign_outs_;
  std::unique_ptr<env::listener> api_;
  std::unique_ptr<env::listener> otlp_;  // Null without -ingest.otlp.
  std::unique_ptr<http::server> server_;
  env::task_group loops_;      // Runs background tasks.
  env::task_group taking_;     // Runs the input ports in `ports_`.
  env::task_group gossiping_;  // Runs gossip until the node has announced that it is leaving.
  env::task_group serving_;    // Runs the HTTP server.
  env::event stop_;
  bool stopping_ = false;
  bool failed_ = false;  // True if the node is stopping because of an error.
};

}  // namespace oklog::node
