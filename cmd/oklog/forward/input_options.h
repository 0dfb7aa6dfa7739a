// Defines how inputs plug into `oklog forward`. Each kind of input has a class with its flags, and
// an entry in the table in input_options.cc. Standard input and the files of `oklog forward
// FILE...` do not use this interface, and are read only if no input flag is given.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "agent/forward.h"
#include "cmd/oklog/flags.h"
#include "oklog/env/env.h"
#include "oklog/input/config.h"

namespace oklog::cmd {

using inputs = std::vector<std::unique_ptr<input::input>>;

// Describes the agent for which inputs are created.
struct agent_place {
  std::string id;                                       // The value of -agent.id. May be empty.
  std::string state;                                    // The state directory. May be empty.
  std::string ca;                                       // -tls.ca
  bool by_fleet = false;                                // True if the fleet supplies inputs.
  input::allowance allowed = input::usual_allowance();  // What fleet inputs may read.
  std::vector<std::string> own;                         // Directories that no input may read.
  input::agent_inputs* inputs = nullptr;                // Set by an option that manages inputs.
  std::shared_ptr<env::time_zones> zones = {};          // This machine's time zones.
  std::vector<label> labels = {};                       // -label
  // The file option sets this if -system includes the journal, and the journal option fills it in.
  std::shared_ptr<input::system_journal> system_journal = {};
  bool follows_typed_files = false;        // True if -file is given.
  input::config_variables variables = {};  // The variables to expand in -config.
  // The agent's log formats, into which the file option loads -formats.
  std::shared_ptr<input::agent_formats> formats = std::make_shared<input::agent_formats>();
  // The file option sets these two from -format and -multiline, for the journal option's rules.
  std::string format = {};
  std::string multiline = {};  // See parse_multiline().
};

class input_option {
 public:
  virtual ~input_option() = default;
  // Declares this option's flags, whose values are stored in this object.
  virtual void declare(flags& to) = 0;
  // Returns true if one of the parsed flags requests an input.
  virtual bool wanted() const = 0;
  // Like wanted(), but ignores -config, which may define no inputs.
  virtual bool wanted_by_name() const { return wanted(); }
  // Creates the requested inputs, which open nothing until run(). May fail with `invalid`.
  virtual result<inputs> make(env::environment env, agent_place& place) = 0;
  // Applies this option's flags to `oklog forward FILE...`, or to standard input if there are no
  // files. Warns about flags that have no effect. Fails with `invalid` and a message for the user.
  virtual result<> apply_once(const flags&, env::environment,
                              const std::vector<std::string>& /*files*/, node::forward_config&) {
    return {};
  }
  // Returns true if the user only asked to check the configuration.
  virtual bool only_checks() const { return false; }
  // After make(), returns false if these inputs can never add this label to a line.
  virtual bool may_give_label(std::string_view /*name*/) const { return true; }
};

using input_options = std::vector<std::unique_ptr<input_option>>;

// Creates one option of each kind, in the order in which their flags are shown.
input_options make_input_options();

// Creates the inputs of all options. Fails with `invalid` and a message for the user.
result<inputs> make_inputs(const input_options& options, env::environment env, agent_place& place);
// Returns true if the user only asked for a check, which make_inputs() performs.
bool only_check(const input_options& options);

// Handles followed files, which are given by -file or in -config.
std::unique_ptr<input_option> make_file_option();

// Handles -kafka and related flags, which read Kafka topics.
std::unique_ptr<input_option> make_kafka_option();

// Handles -host.interval, -socket and -exec, which read local data that is not in files.
std::unique_ptr<input_option> make_machine_option();

// Handles -mq and related flags, which read RabbitMQ queues.
std::unique_ptr<input_option> make_mq_option();

// Handles -journal and related flags, which read the systemd journal.
std::unique_ptr<input_option> make_journal_option();

}  // namespace oklog::cmd
