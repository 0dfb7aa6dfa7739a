// Reads flags from a config file. They are treated as if they came first on the command line.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "cmd/oklog/flags.h"
#include "oklog/input/config.h"

namespace oklog::cmd {

struct configured_words {
  std::vector<std::string> args;       // The file's flags, followed by the command line's.
  std::vector<std::string> ingesters;  // The ingesters listed in the file.
  bool has_inputs = false;             // True if the file has inputs or refers to etcd.
  std::string path;                    // Empty unless -config is a regular file or a directory.
  std::map<std::string, std::vector<std::string>> settings;  // The file's values, by flag.
  std::set<std::string> overridden;  // Settings that the command line overrides.
  std::vector<std::string> doubts;   // Warnings to be logged.
  std::vector<std::string> mistakes;  // See input::agent_config.
  input::config_variables variables;
};

// Reads the file or directory given by -config or its variable. All flags must already be declared
// in `known`, to which this adds -config.expand-env and the number of preset arguments. If
// `reads_inputs` is true, the file may also define inputs. Fails with errc::invalid, naming the
// file and line, if the file is unreadable or invalid, or if an important setting exists only in a
// skipped leftover file. With -config.check, it also fails if the file has a mistake.
result<configured_words> with_config(const std::vector<std::string>& args, flags& known,
                                     bool reads_inputs);

}  // namespace oklog::cmd
