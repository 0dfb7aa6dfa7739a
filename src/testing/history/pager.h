// Runs the webhook that receives a history's alert notifications. Until the faults end, it
// sometimes rejects a request, responds slowly, or accepts a request without responding.
#pragma once

#include <functional>

#include "oklog/base/json.h"
#include "oklog/http/server.h"
#include "testing/history/alert_oracle.h"
#include "testing/history/fleet.h"

namespace oklog::history {

class pager {
 public:
  using recorder = std::function<void(const std::string& rule, notification)>;

  pager(sim::world& world, fleet& nodes, const plan& p, recorder record);

  // Runs until its task is cancelled.
  env::awaitable<void> serve();
  void heal() { healed_ = true; }
  // Returns the ID in a node's data directory, which changes if the node loses its disk.
  std::string store_id(std::size_t node) const;
  // Logs what the oracle knows about a rule, so that `--trace` explains a violation.
  void log_history(const json& document, const std::string& status, const rule_history& rule);

 private:
  env::awaitable<result<>> receive(const http::request& r, http::responder& out);

  sim::world& world_;
  fleet& nodes_;
  const plan& plan_;
  recorder record_;
  prng random_;
  sim::host& host_;
  bool healed_ = false;
  metrics_registry registry_;
  http::server_metrics metrics_;
  http::server_limits limits_;
  http::router routes_;
};

}  // namespace oklog::history
