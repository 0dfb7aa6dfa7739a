// Applies the fleet's inputs on this machine. A new version is written to disk before it is tried,
// so that it can be rolled back after a crash.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "agent/forward.h"
#include "features/fleet/orders.h"
#include "features/fleet/trial.h"
#include "oklog/base/seldom.h"
#include "oklog/env/env.h"
#include "oklog/env/event.h"
#include "oklog/input/config.h"

namespace oklog::node {

// The fleet state that an agent saves next to its spool, including its ID, known nodes and inputs.
// It lets the agent keep working while no node responds, even after a restart.
struct fleet_memory {
  static constexpr std::string_view file_name = "fleet";

  std::string id;
  std::string cluster;  // The cluster that sent this configuration.
  // If true, the agent is changing cluster, and the next cluster that responds replaces this state.
  bool adopts = false;
  std::vector<std::string> nodes;  // Sorted "host:port" addresses, like `ingesters`.
  std::vector<std::string> ingesters;
  fleet::orders known;
  fleet::trials tried;

  std::string text() const;
  // Error: corruption.
  static result<fleet_memory> parse(std::string_view text);
};

class fleet_inputs {
 public:
  // `directory` is where the state is saved, and may be empty. `formats` receives the cluster's
  // log formats. `how` and `formats` must outlive this object.
  fleet_inputs(env::environment env, const fleet_options& how, std::string directory,
               input::agent_formats& formats);

  // Loads the saved state and applies it.
  env::awaitable<void> begin();
  // Records a clean shutdown.
  env::awaitable<void> end();

  // Call settle() after changing this state.
  fleet_memory memory;
  // Saves and applies all changes.
  env::awaitable<void> settle();
  void follow(const fleet::orders& said);
  // Handles requests to read an input again from the beginning, until the task is cancelled.
  env::awaitable<void> reset_inputs();

  // Advances the trial period of new inputs by `d`. Only time in which the spool had space counts.
  env::awaitable<void> pass(duration d, std::vector<input::source_status> seen);

  // Returns why the fleet's configuration cannot be applied, or an empty string.
  const std::string& error() const { return error_.empty() ? formats_error_ : error_; }

 private:
  env::awaitable<void> read_memory();
  env::awaitable<bool> write_memory();
  void use_formats();
  bool refuse_forbidden();
  env::awaitable<bool> give();
  void blame(const oklog::error& why);

  env::environment env_;
  const fleet_options& how_;
  std::string directory_;
  input::agent_formats& formats_;
  std::vector<std::string> definitions_;  // The last definitions that use_formats() has seen.
  std::string formats_error_;
  std::string on_disk_;
  std::vector<input::given_input> given_;
  std::vector<input::given_input> impossible_;  // The last set of inputs that failed.
  std::set<std::string> allowed_;               // Input definitions that passed the check.
  std::string error_;
  std::optional<boot_time> write_again_;
  seldom failures_{std::chrono::minutes(1)};
  bool busy_ = false;
  env::event over_;
};

}  // namespace oklog::node
