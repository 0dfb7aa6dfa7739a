#include "cmd/oklog/config_flags.h"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>

#include "cmd/oklog/flag_places.h"
#include "oklog/base/text.h"
#include "oklog/base/utf16.h"
#include "oklog/env/real.h"
#include "oklog/input/etcd.h"

namespace oklog::cmd {
namespace {

constexpr std::string_view config_flag = "config";
constexpr const char* expand_flag = "config.expand-env";
constexpr const char* config_check_flag = "config.check";

// If a node lost one of these settings, it could delete lines, start without its data, or allow
// anyone access. A name that ends with a dot stands for all flags with that prefix.
constexpr std::string_view vital_settings[] = {
    // Retention
    "store.segment-retain", "store.segment-retain-size", "store.segment-purge", "store.keep-delay",
    // Paths
    "store.path", "ingest.path", "spool", "bucket", "bucket.",
    // Access control
    "access", "oidc.", "tls.", "proxy", "cluster.keyring", "cluster.encrypt", "ingest.fluent-key",
    "listen", "api", "api.host", "api.local", "cluster", "ingest.fast", "ingest.durable"};

std::vector<std::string> typed_configs(const std::vector<std::string>& args) {
  std::vector<std::string> paths;
  for (std::size_t i = 0; i < args.size() && args[i] != "--"; ++i) {
    std::string_view word = args[i];
    if (!word.starts_with('-')) continue;
    word.remove_prefix(word.starts_with("--") ? 2 : 1);
    if (word == config_flag && i + 1 < args.size()) paths.push_back(args[i + 1]);
    if (word.starts_with(std::string(config_flag) + "=")) {
      paths.emplace_back(word.substr(config_flag.size() + 1));
    }
  }
  return paths;
}

// Returns the last value of -config, or an empty string if there is none.
std::string named_config(const std::vector<std::string>& args, const flags& known) {
  const std::vector<std::string> typed = typed_configs(args);
  if (typed.empty()) {
    const char* const variable = std::getenv(known.variable(config_flag).c_str());
    return variable != nullptr ? variable : "";
  }
  // The paths are not printed, because an etcd address may contain a password.
  if (typed.size() > 1) {
    say(known.verb().c_str(),
        "only the last -config is read. To combine several files, put them in a directory and pass "
        "the directory to -config",
        exit_done);
  }
  return typed.back();
}

// Runs before env::environment exists, because the flags configure it. The file may be a pipe.
result<std::string> text_of_config(const std::string& path) {
  std::error_code unknown;
  if (std::filesystem::is_directory(path, unknown)) {
    return input::read_config_text(*env::real_filesystem(), path);
  }
  std::ifstream file(path, std::ios::binary);
  if (!file)
    return fail(errc::invalid, path +
                                   ": cannot read this file. Check that it exists and that you "
                                   "have permission to read it");
  return saved_text({std::istreambuf_iterator<char>(file), {}});
}

// The environment is copied at the first call, because secrets are later erased from it.
std::shared_ptr<const input::variable_values> first_environment() {
  static const auto copy = [] {
    auto all = std::make_shared<input::variable_values>();
    for (char** entry = environ; *entry != nullptr; ++entry) {
      std::string_view value = *entry;
      const std::string_view name = take_until(value, '=');
      all->emplace(name, value);
    }
    return all;
  }();
  return copy;
}

using typed_flags = std::map<std::string, std::string>;

// As for every flag, the command line overrides the file, and the file overrides the environment.
bool is_early_switch_on(const char* name, const std::vector<input::config_flag>& in_file,
                        const typed_flags& typed, const flags& known) {
  if (typed.contains(name)) return is_switched_on(typed.at(name));
  const char* const variable = std::getenv(known.variable(name).c_str());
  std::string value = variable != nullptr ? variable : "";
  for (const input::config_flag& f : in_file) {
    if (known.spelt(f.name) == name) value = f.value;
  }
  return is_switched_on(value);
}

std::string line_of_setting(const std::string& path, const input::config_flag& f) {
  return path + ": " + (f.file.empty() ? "" : f.file + ": ") + "line " + std::to_string(f.line) +
         ": ";
}

std::string place_of_setting(const std::string& path, const input::config_flag& f) {
  return line_of_setting(path, f) + f.name;
}

// The command line comes first, so that an error never blames the file for a typed value.
std::vector<flag_place> places_of_flags(const std::string& path, const input::agent_config& config,
                                        const typed_flags& typed, const flags& known) {
  std::vector<flag_place> places;
  for (const input::config_flag& f : config.flags) {
    const std::string name = f.name.empty() ? "ingesters" : known.spelt(f.name);
    const bool replaces = !f.name.empty() && !known.is_repeatable(name);
    places.insert(replaces ? places.begin() : places.end(),
                  {name, f.value, line_of_setting(path, f)});
  }
  for (const auto& [name, value] : typed) places.insert(places.begin(), {name, value, ""});
  return places;
}

result<> take_settings(const std::string& path, const input::agent_config& config,
                       const flags& known, bool reads_inputs, configured_words& to) {
  std::map<std::string, std::string> last_file;
  for (const input::config_flag& f : config.flags) {
    if (f.name.empty() && reads_inputs) {
      to.ingesters.push_back(f.value);
      to.settings["ingesters"].push_back(f.value);
      continue;
    }
    const std::string name = known.spelt(f.name);
    const bool names_etcd = reads_inputs && name == config_flag && input::is_etcd_url(f.value);
    if (name.empty() || (name == config_flag && !names_etcd)) {
      return fail(
          errc::invalid,
          place_of_setting(path, f) + ": there is no such flag (see oklog help " + known.verb() +
              " -all)" +
              (reads_inputs ? ". Apart from flags, the only valid keys are `ingesters` and `inputs`"
                            : ""));
    }
    std::vector<std::string>& values = to.settings[name];
    if (!known.is_repeatable(name) && !values.empty()) {
      // A later file of a directory may override an earlier one on purpose.
      if (last_file[name] == f.file && values.back() != f.value) {
        to.mistakes.push_back(place_of_setting(path, f) +
                              " accepts only one value, but has several. Remove all but one");
      }
      values.clear();
    }
    last_file[name] = f.file;
    values.push_back(f.value);
    if (!names_etcd) to.args.push_back("-" + name + "=" + f.value);
  }
  return {};
}

// Older versions also read leftover files (such as backups) in a config directory, so a node may
// depend on a setting in one. An environment variable counts as a replacement only if it has the
// same value, because the file used to override the variable.
result<> check_leftovers(const configured_words& config, const typed_flags& typed,
                         const flags& known) {
  for (const auto& f : input::flags_of_leftovers(*env::real_filesystem(), config.path)) {
    const std::string name = known.spelt(f.name);
    const auto covers = [&name](std::string_view vital) {
      return vital.ends_with('.') ? name.starts_with(vital) : name == vital;
    };
    if (std::ranges::none_of(vital_settings, covers)) continue;
    if (config.settings.contains(name) || typed.contains(name)) continue;
    const char* const variable = std::getenv(known.variable(name).c_str());
    if (variable != nullptr && variable == f.value) continue;
    return fail(errc::invalid,
                config.path + "/" + f.file + " is skipped because of its name, but no other file " +
                    "sets " + name + ". If the setting should apply, rename the file or copy " +
                    "the setting to another one. Otherwise, move the file out of the directory.");
  }
  return {};
}

result<> read_config_file(const std::string& path, const typed_flags& typed, flags& known,
                          bool reads_inputs, configured_words& to) {
  TRY_LET(const std::string text, text_of_config(path));
  to.variables.local = true;
  if (is_early_switch_on(expand_flag, input::peek_flags(text), typed, known)) {
    to.variables.values = first_environment();
  }
  const auto config = input::read_config(text, to.variables);
  if (!config) return with_context(path, config.error());
  to.has_inputs = config->inputs() > 0;
  if (to.has_inputs && !reads_inputs) {
    return fail(errc::invalid,
                path +
                    ": this file defines inputs, which only `oklog forward` and `oklog "
                    "ingeststore` support. Remove the inputs, or use one of those commands");
  }
  const std::string place = path + ": ";
  for (const std::string& mistake : config->mistakes) to.mistakes.push_back(place + mistake);
  const result<> taken = take_settings(path, *config, known, reads_inputs, to);
  const bool checks =
      reads_inputs && is_early_switch_on(config_check_flag, config->flags, typed, known);
  if (!to.mistakes.empty() && (checks || !taken)) return fail(errc::invalid, to.mistakes.front());
  TRY(taken);
  set_flag_places(places_of_flags(path, *config, typed, known));
  to.doubts = config->doubts;
  // Add the warnings to flag errors, because an invalid flag ends the process before it has a log.
  for (const std::string& doubt : to.doubts) known.add_to_errors("Note: " + doubt);
  if (!to.mistakes.empty()) known.add_to_errors("Note: " + to.mistakes.front());
  for (const auto& [name, value] : typed) {
    if (name != config_flag && !known.is_repeatable(name)) to.overridden.insert(name);
  }
  std::error_code unknown;
  const bool directory = std::filesystem::is_directory(path, unknown);
  if (directory || std::filesystem::is_regular_file(path, unknown)) to.path = path;
  const bool is_node = known.verb() != "forward";
  return directory && is_node ? check_leftovers(to, typed, known) : result<>();
}

}  // namespace

result<configured_words> with_config(const std::vector<std::string>& args, flags& known,
                                     bool reads_inputs) {
  if (!known.has(expand_flag)) {
    known.add_early_switch(expand_flag,
                           "expand environment variables, written as ${NAME} or ${NAME:-default}, "
                           "in the values of the -config file");
  }
  configured_words out;
  if (only_described()) return out;
  set_flag_places({});
  const std::string path = named_config(args, known);
  const typed_flags typed = known.peek(args);
  // A config in etcd defines only inputs, because it may change at any time and flags cannot.
  out.has_inputs = reads_inputs && input::is_etcd_url(path);
  if (out.has_inputs && typed.contains(expand_flag)) {
    say(known.verb().c_str(), "warning: -config.expand-env has no effect on a config in etcd",
        exit_done);
  }
  if (!path.empty() && !out.has_inputs) {
    TRY(read_config_file(path, typed, known, reads_inputs, out));
  }
  known.begin_with_presets(out.args.size());
  out.args.insert(out.args.end(), args.begin(), args.end());
  // If the file itself sets `config`, the flags come from the file and the inputs from etcd.
  if (const auto etcd = out.settings.find(std::string(config_flag)); etcd != out.settings.end()) {
    if (out.has_inputs) {
      return fail(errc::invalid, path +
                                     ": this file defines inputs and also refers to a config in "
                                     "etcd. Remove one of the two");
    }
    out.has_inputs = true;
    const auto end_of_flags = std::find(out.args.begin(), out.args.end(), "--");
    out.args.insert(end_of_flags, "-config=" + etcd->second.back());  // The last -config wins.
  }
  return out;
}

}  // namespace oklog::cmd
