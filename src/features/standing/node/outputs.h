// All destinations for records: those of output.h, and other clusters, which are reached as an
// agent reaches them: tcp://HOST[:7652][,HOST...], tls://...
#pragma once

#include <memory>
#include <string>

#include "oklog/output/output.h"

namespace oklog::node {

// As output::open() and output::check(). For a cluster `how` may have "ack" (durable, or
// replicated), "token.file" and "ca.file".
result<std::unique_ptr<output::output>> open_output(env::environment env,
                                                    const std::string& address,
                                                    const output::settings& how);
result<> check_output(const std::string& address, const output::settings& how);

}  // namespace oklog::node
