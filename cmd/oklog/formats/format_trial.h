// `oklog formats test` shows how an agent and a query would read a log. It needs no node.
#pragma once

#include <string>

#include "oklog/env/env.h"
#include "oklog/query/formats/format_set.h"

namespace oklog::cmd {

struct format_trial {
  std::string path;  // "-" means standard input.
  format_set known;
  std::string format;  // The name of the format to use. If empty, the format is recognized.
  bool json = false;
};

// Prints the report and returns the exit code. This function blocks.
result<int> run_format_trial(env::environment env, const format_trial& trial);

// Returns up to `bytes_max` bytes of a file or of standard input ("-"), decompressed and in UTF-8.
// This function blocks.
result<std::string> read_decoded_file(env::environment env, const std::string& path,
                                      std::size_t bytes_max);

}  // namespace oklog::cmd
