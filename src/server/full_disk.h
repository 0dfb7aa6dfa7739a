// Sums up a node's warnings about a full disk in one notice with one remedy. The cluster's verdict
// shows that notice instead of those warnings (see api/status_verdict.cc).
#pragma once

#include <optional>
#include <string>

#include "node/disk/disk_watch.h"
#include "oklog/api/status_api.h"

namespace oklog::node {

// Returns nullopt if no disk is full. The remedy is chosen from the warnings in `status`.
std::optional<api::notice> full_disk_notice(const api::node_status& status, const disk_watch& disk,
                                            const std::string& node_name);

}  // namespace oklog::node
