// Flags from a config file, which count as if they had been typed before all others.
#pragma once

#include <string>
#include <vector>

#include "cmd/oklog/flags.h"

namespace oklog::cmd {

struct configured_words {
  std::vector<std::string> args;       // the file's come first, so that the command line wins
  std::vector<std::string> ingesters;  // from the file
  bool has_inputs = false;             // the file has inputs, or names a config in etcd
};

// Reads the file or directory that -config or its variable names. All flags must already be
// declared in `known`, which learns how many arguments are presets. `reads_inputs`: the file may
// name inputs, too. Error: invalid, with file name and line, if the file is unreadable or wrong.
result<configured_words> with_config(const std::vector<std::string>& args, flags& known,
                                     bool reads_inputs);

}  // namespace oklog::cmd
