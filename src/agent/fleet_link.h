// Connects an agent to its fleet. The agent reports its status to a node, and receives its inputs
// and the addresses of ingesters.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "agent/fleet_inputs.h"
#include "agent/fleet_nodes.h"
#include "agent/rejected_addresses.h"
#include "features/fleet/agent_report.h"
#include "features/fleet/fleet_api.h"
#include "oklog/env/task_group.h"
#include "oklog/forward/home.h"
#include "oklog/http/client.h"

namespace oklog::node {

class fleet_link {
 public:
  struct surroundings {
    std::string directory;  // The agent's state directory. May be empty.
    home_cluster& home;
    input::agent_formats& formats;
    std::function<void(bool home_changed)> heard;  // Called after each response or failure.
    // Returns the agent's status, with its inputs grouped by name.
    std::function<fleet::agent_report()> describe;
    std::function<std::vector<input::source_status>()> sources;
    std::function<bool()> has_room;  // Returns true if the spool can accept lines.
  };
  // All referenced objects must outlive this object.
  fleet_link(env::environment env, const fleet_options& how, surroundings around);

  // Loads the saved state, and starts tasks that run until stopped.
  env::awaitable<void> begin(env::task_group& tasks);
  // Reports that the agent is shutting down.
  env::awaitable<void> end();
  // Starts a move to another cluster. The old inputs keep running until a new cluster responds.
  env::awaitable<void> adopt();

  // Returns the ingesters that the fleet's nodes have listed.
  std::vector<env::address> ingesters() const;
  bool is_silent() const { return !error_.empty(); }  // True if no node responds.

  const std::string& id() const { return inputs_.memory.id; }
  void set_host(std::string host) { host_ = std::move(host); }
  fleet::agent_report report() const;
  // For /-/status.
  std::string status_json() const;

 private:
  env::awaitable<void> ask();
  env::awaitable<void> tend();
  env::awaitable<void> take(api::agent_report_response said);
  bool is_home(const api::agent_report_response& said);
  duration failed(const error& why);

  env::environment env_;
  const fleet_options& how_;
  surroundings around_;
  http::client client_;
  fleet_nodes nodes_;
  fleet_inputs inputs_;
  std::string host_;
  boot_time began_;
  wall_time began_wall_;
  std::string known_;  // The digest of the last response.
  // Incremented when the agent changes cluster, so that late responses can be discarded.
  std::uint64_t home_number_ = 0;
  bool answered_ = false;  // True once the current node has responded.
  rejected_addresses rejected_;
  std::string error_;  // Why no node responds, or empty if a node does.
  seldom failures_{std::chrono::minutes(5)};
};

}  // namespace oklog::node
