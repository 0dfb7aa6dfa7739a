// Defines which sources a remote config, such as the fleet's, may read on this machine.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"

namespace oklog::input {

// The allowed file locations, as patterns or as absolute directories with their subdirectories.
using allowed_paths = std::vector<std::string>;

struct allowance {
  std::optional<allowed_paths> files;  // If nullopt, files may be anywhere.
  bool journal = true;
  bool kafka = false;
  bool host = true;          // Allows CPU, memory, disk and network metrics.
  bool socket = true;        // Allows ports that only local programs can reach.
  bool open_socket = false;  // Allows ports that other machines can reach.
  bool exec = false;         // Allows commands. The keyword "all" does not enable this.
  friend bool operator==(const allowance&, const allowance&) = default;
};

// Returns the default allowance: /var/log, container logs, the journal, host metrics, local ports.
allowance usual_allowance();

// Adds a flag's values to the default allowance. Each value is a comma-separated list of paths
// ("/srv/logs", "/srv/*/logs") and keywords (containers, journald, kafka, host, socket, exec, all).
// The keyword "none" removes the default. Fails with `invalid` for any other word.
result<allowance> parse_allowance(const std::vector<std::string>& words);
// Formats the allowance for display, such as "/var/log, containers, journald" or "nothing".
std::string to_text(const allowance& a);

// Returns true if the path, or every match of a pattern, is inside the allowed locations. Only
// names are compared, so a symbolic link may still point outside.
bool lies_within(const allowed_paths& places, std::string_view path);
// Returns true if the directory or its subdirectories may contain allowed paths.
bool leads_within(const allowed_paths& places, std::string_view directory);

}  // namespace oklog::input
