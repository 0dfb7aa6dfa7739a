// Declares the flags that control delivery, such as labels, topic, -ack and the spool. `oklog
// forward` has all of them, but a node that reads local logs has only `delivery_flags`.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/forward.h"
#include "cmd/oklog/credentials.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/mask_flags.h"

namespace oklog::cmd {

// The container image sets this variable to the default directory of an agent that runs as root.
inline constexpr const char* root_spool_variable = "OKLOG_ROOT_SPOOL";

// Returns the agent's default directory. This is the directory set by systemd if there is one, and
// otherwise depends on whether the user is root.
std::string usual_spool();

class delivery_flags {
 public:
  // Set `of_node` for a node, which already has its own flag for the topic.
  void declare(flags& to, bool of_node);
  // If a flag is invalid, prints why and returns an exit code.
  std::optional<int> apply(const flags& from, node::forward_config& config) const;

 private:
  std::vector<std::string> labels_;
  std::string topic_;
  std::string ack_;
  std::string spool_;
  std::uint64_t spool_bytes_ = std::uint64_t{16} * 1024 * 1024;
};

class agent_flags {
 public:
  void declare(flags& to);
  // If a flag is invalid, prints why and returns an exit code. `runs_on` is true if the inputs save
  // their read positions, which requires a spool directory and durable acknowledgements.
  std::optional<int> apply(const flags& from, bool runs_on, node::forward_config& config) const;
  const credentials& who() const { return who_; }

 private:
  delivery_flags delivery_;
  std::string on_full_ = "block";
  text_rules masks_;
  credentials who_;
  node::tls_options tls_;
};

}  // namespace oklog::cmd
