// Declares the flags of `oklog forward` that add a machine to a fleet (docs/fleet.md).
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/forward.h"
#include "cmd/oklog/flags.h"

namespace oklog::cmd {

class fleet_flags {
 public:
  void declare(flags& to);
  bool wanted() const { return !nodes_.empty(); }
  // If a flag is invalid, prints why and returns an exit code.
  std::optional<int> apply(const flags& from, node::forward_config& config) const;

 private:
  std::vector<std::string> nodes_;
  std::vector<std::string> tags_;
  std::string id_;
  std::vector<std::string> allow_;
};

}  // namespace oklog::cmd
