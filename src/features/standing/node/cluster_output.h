// Another cluster as an output, over acknowledged sessions: "tcp://HOST[:7652][,HOST...]", or
// tls://. Records keep their ids, topics and labels. So a record that is sent twice is stored once,
// and two clusters that feed each other do not loop forever.
#pragma once

#include <memory>
#include <string>

#include "oklog/output/output.h"

namespace oklog::node {

result<> check_cluster_output(const std::string& address, const output::settings& how);
result<std::unique_ptr<output::output>> open_cluster_output(env::environment env,
                                                            const std::string& address,
                                                            const output::settings& how);

}  // namespace oklog::node
