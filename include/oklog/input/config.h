// Parses an agent's config file, which is either YAML or LogAgent's JSON list of inputs.
//
//   ingesters: [n1, n2:7651]
//   spool: /var/lib/oklog-agent      # Any flag of `oklog forward` can be used as a key.
//   tls: {ca: /etc/oklog/ca.pem}     # This is equivalent to tls.ca.
//   label: {env: prod}
//   inputs:
//     - path: /var/log/**/*.log
//       multiline: auto
//
// See docs/agent.md and docs/reference/inputs.md for all the keys of an input.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/input/agent_formats.h"
#include "oklog/input/allowance.h"
#include "oklog/input/files.h"
#include "oklog/input/journal.h"

namespace oklog::input {

struct config_flag {
  std::string name;  // Without the leading dash. Empty if `value` is an ingester's address.
  std::string value;
  int line = 0;
  std::string file = {};  // The file that sets the flag, if the config is a directory.
  friend bool operator==(const config_flag&, const config_flag&) = default;
};

// Describes an input other than files or a journal.
struct configured_input {
  // The input's full configuration, which identifies it. The input keeps running across reloads as
  // long as the config contains an input with the same key.
  std::string key;
  // Creates the input, or returns an error message for the user.
  std::function<result<std::unique_ptr<input>>(env::environment env)> make;
  std::string name = {};  // The name that the user gave the input. May be empty.
  // The permission that the input requires if it is configured through the fleet or etcd.
  enum class need { kafka, host, socket, open_socket, exec };
  need needs = need::kafka;
};

using variable_values = std::map<std::string, std::string, std::less<>>;

// Determines what `${NAME}` means in the values of a config.
struct config_variables {
  bool local = false;  // True for a file on this machine, to which -config.expand-env can apply.
  std::shared_ptr<const variable_values> values = {};  // If null, nothing is expanded.
};

struct agent_config {
  std::string text;            // The text that was parsed.
  config_variables variables;  // These variables also apply when the config is reloaded.
  std::vector<config_flag> flags;
  std::vector<file_rule> files;
  std::vector<journal_rule> journals;
  std::vector<configured_input> others;
  std::vector<std::string> doubts;  // Warnings about valid but probably unintended settings.
  // Describes YAML that does not mean what it seems to mean, such as an unclosed quote. A process
  // may start with such a config, so that an upgrade does not stop it, but must not reload one.
  std::vector<std::string> mistakes;

  std::size_t inputs() const { return files.size() + journals.size() + others.size(); }
};

// Parses a config. On failure, the `invalid` error gives the line, the key and the expected value.
result<agent_config> read_config(std::string_view text, const config_variables& variables = {});
// Removes "inputs[0]" from the key in an error of read_config(), for a text with only one input.
error without_input_index(const error& failure);
// Returns the place of the first input value with this key and text, such as ": line 4" or
// ": web.yaml: line 4", to be appended to the config's path. Returns "" if there is no such value.
std::string place_of_input_value(const agent_config& config, std::string_view key,
                                 std::string_view value);
// Returns the flags that can be read from the text, without expanding or validating anything.
std::vector<config_flag> peek_flags(std::string_view text);

// Returns true for names such as web.yaml.bak and web.yaml.dpkg-old.
bool is_leftover_name(std::string_view name);
// Returns the flags that a directory's leftover files, such as backups, would set. May block.
std::vector<config_flag> flags_of_leftovers(env::filesystem& fs, const std::string& path);

// read_config_text() reads a config file, or a directory's files in name order, except hidden files
// and editor backups. It may block. In the text for a directory, this character precedes each
// file's name and contents. Leftover files such as web.yaml.bak are included by name only, so that
// read_config() can warn about them.
inline constexpr char config_part_mark = '\x1e';  // This character cannot occur in valid YAML.
result<std::string> read_config_text(env::filesystem& fs, const std::string& path);

// Reads and parses a config file or directory. May block.
result<agent_config> load_config(env::filesystem& fs, const std::string& path,
                                 const config_variables& variables = {});

// Supplies an agent's config, and later changes to it, from a file or from etcd.
class config_source {
 public:
  virtual ~config_source() = default;
  virtual std::string name() const = 0;  // Returns a display name that contains no password.
  // Waits until the config text differs from `known` or reload() is called, and returns the text.
  // Temporary failures are logged and retried, so the only error is `cancelled`.
  virtual env::awaitable<result<std::string>> next(std::string known) = 0;
  virtual void reload() {}
  // Returns true if the config is stored on this machine and is therefore allowed to run commands.
  virtual bool is_local() const { return false; }
  // Returns true if the config may set flags. In that case, `oklog forward` logs the errors of a
  // reload, so the input does not.
  virtual bool has_flags() const { return false; }
};

// Returns a source that checks a config file or directory for changes every two seconds.
std::unique_ptr<config_source> make_config_file(env::environment env, std::string path);

// An input that is configured through the fleet. `text` is JSON in the format of an `inputs` entry.
// An empty `text` disables the input with this name, even if the agent's own config defines it.
struct given_input {
  std::string name;
  std::string text;
  friend bool operator==(const given_input&, const given_input&) = default;
};

// Validates the input's definition without accessing its source. On failure, the `invalid` error
// gives the line, the key and the expected value. Fails with `conflict` if `allowed` does not
// permit the input.
result<> check_allowed(const given_input& given, const allowance& allowed);

// Manages the inputs from an agent's config and from the fleet, which can change while the agent
// runs. A fleet input overrides a config input that has the same `name`.
class agent_inputs : public input {
 public:
  // Adds the journals specified by flags, and must be called before run(). A journal that the
  // config or the fleet also names is read only once. Fails if the input cannot be created.
  virtual result<> add_typed(std::vector<journal_rule> rules) = 0;
  // Replaces the fleet's inputs without restarting the unchanged ones. If an input cannot be
  // created or is not allowed, returns an error that names the input and changes nothing.
  virtual env::awaitable<result<>> give(std::vector<given_input> all) = 0;
  // Reads the named fleet input again from the beginning. Fails with `not_found` if there is no
  // such input, or with `invalid` if its source cannot be rewound.
  virtual env::awaitable<result<>> reset(std::string name) = 0;
};

struct agent_inputs_options {
  std::vector<file_rule> typed = {};            // The rules from command-line flags.
  agent_config config = {};                     // The config at startup.
  std::unique_ptr<config_source> source = {};   // Null if the config never changes.
  std::shared_ptr<env::time_zones> zones = {};  // See file_input's constructor.
  std::vector<std::string> own = {};            // The agent's own paths, which are never read.
  allowance allowed = usual_allowance();        // Restricts the inputs that the fleet may add.
  std::shared_ptr<pod_table> pods = {};         // Null outside Kubernetes.
};
// Fails if an input in the initial config cannot be created. If the config becomes invalid later,
// the previous version stays in effect.
result<std::unique_ptr<agent_inputs>> make_agent_inputs(env::environment env,
                                                        agent_inputs_options options);

// Normalises a `multiline` setting to "auto", "dated", a regex that matches the first line of a
// record, "none" if lines are not joined, or an empty string for the default. The words "false",
// "no" and "off" become "none", and "true", "yes" and "on" become "auto".
std::string parse_multiline(std::string_view word);

// Parses a keyword such as "auto" or "beginning". On failure, the error lists the valid keywords.
result<file_start> parse_file_start(std::string_view word);
result<line_time> parse_line_time(std::string_view word);

}  // namespace oklog::input
