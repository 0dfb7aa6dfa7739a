// Describes how the configuration on disk differs from the settings of a running process.
#pragma once

#include <string>

namespace oklog::node {

struct config_state {
  std::string error;          // Explains why a restart would fail. Empty if the settings are valid.
  std::string needs_restart;  // Lists the changed settings that take effect only after a restart.
  std::string mistake = {};   // Describes the first YAML mistake. A restart would still succeed.
  friend bool operator==(const config_state&, const config_state&) = default;
};

}  // namespace oklog::node
