// The agent: what `oklog forward` runs. Lines of its inputs go into a spool, and from there over
// acknowledged sessions to the ingesters, of which knowing one is enough (docs/agent.md).
//
// Standard input without a spool on disk also goes to ingesters that know no sessions, as plain
// lines; everything else waits for one that does.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "oklog/env/address.h"
#include "oklog/env/env.h"
#include "oklog/input/agent_formats.h"
#include "oklog/input/allowance.h"
#include "oklog/input/input.h"
#include "oklog/input/lines.h"
#include "oklog/node/access_options.h"
#include "oklog/record/text_filter.h"
#include "oklog/session/greeting.h"

namespace oklog::input {
class agent_inputs;
}

namespace oklog::node {

struct agent_losses;

// What becomes of lines that find no room.
enum class full_policy {
  block,        // their source waits
  drop_oldest,  // of standard input alone
  drop_newest,
};

// Who says what this machine is to read, besides its own config (docs/fleet.md).
struct fleet_options {
  std::vector<env::address> nodes;  // their APIs; knowing one is enough. Empty: nobody
  std::vector<std::string> tags;
  std::string id;    // empty: made of the host's name, and kept in the directory of the spool
  std::string host;  // the machine's name
  input::allowance allow;
  input::agent_inputs* inputs = nullptr;  // one of the forwarder's own, which takes what is said
};

struct forward_config {
  std::vector<env::address> targets;  // may be empty where there is a fleet, which knows them
  std::string output;  // an address of somebody else's system (output.h), instead of ingesters
  std::map<std::string, std::string> output_settings;  // how it is reached
  std::string prefix;                     // in front of each line of standard input, with its space
  std::optional<input::own_dates> dates;  // of standard input; nothing: it is dated as it is read
  std::optional<csv_layout> csv;  // This is set if standard input or the sent files are CSV.
  std::optional<input::piped_format> piped;  // This is set for standard input and sent files.
  std::optional<env::endpoint> api;       // where /metrics, /health and /-/status are served
  tls_options tls;  // of that port: plain connections alone where it has no certificate
  std::string addr_file;
  // Plain lines: with one ingester, once to twice as long, where there are others: or the one that
  // was restarted last would get nothing for months.
  duration stay = std::chrono::hours(18);

  std::string topic;          // of all lines; empty: as the ingester has it for plain lines
  std::string host;           // this machine, as a label of what only we can read; empty: none
  std::vector<label> labels;  // of all lines
  // Returns the machine's current name. If this is set, `host` and `fleet.host` follow its changes.
  std::function<std::string()> host_name;
  session::promise ack = session::promise::of_the_port;
  std::string spool;  // a directory; empty: in memory
  std::uint64_t spool_bytes = 16 * 1024 * 1024;
  full_policy on_full = full_policy::block;
  std::shared_ptr<const text_filter> filter;  // of all text before it is kept or sent; null: none
  fleet_options fleet;
  // The log formats of all inputs. This is never null, and the agent updates it while it runs.
  std::shared_ptr<input::agent_formats> formats = std::make_shared<input::agent_formats>();
  // Returns a sentence if -config is invalid or has settings that need a restart. May be null.
  std::function<std::string()> config_warning;
  // Its inputs end by themselves: ingesters need not know what it holds meanwhile.
  bool ends = false;
  // The input can be sent again later, as a file can. So the forwarder gives up if, before any
  // ingester has accepted it, every target denies access or is an unknown host.
  bool fail_fast = false;
  // Set by with_loss_log(), or else by the forwarder. It is null in a node's built-in agent.
  std::shared_ptr<agent_losses> losses;
};

// Returns a copy of `env` that reports to the loss log of the forwarder that will get `config`.
// Create the forwarder's inputs with that copy.
env::environment with_loss_log(const env::environment& env, forward_config& config);

// What a node reads of its own machine, by an agent in its process. It sends to the node itself:
// `how` names no ingester.
struct local_inputs {
  forward_config how;
  std::vector<std::unique_ptr<input::input>> inputs;
};

class forwarder {
 public:
  // Standard input.
  forwarder(env::environment env, forward_config config, std::unique_ptr<env::stream> input);
  // What runs until it is stopped.
  forwarder(env::environment env, forward_config config,
            std::vector<std::unique_ptr<input::input>> inputs);
  ~forwarder();

  // Until the inputs end or stop(). 0: an ingester confirmed everything, or what it did not is in a
  // spool on disk, for the next start. 1: something may be lost, which is said.
  env::awaitable<int> run();
  // Reads what lies in the pipe, and no more; all of it is still sent.
  void stop();
  // The inputs' configuration is to be read again.
  void reload();
  // After run(), with fail_fast: why it gave up on its targets. Empty if it did not.
  std::string why_rejected() const;

 private:
  class impl;
  std::unique_ptr<impl> impl_;
};

}  // namespace oklog::node
