// What the status says about sites: whether any one of them may fail, or why not.
#pragma once

#include "node/cluster/new_formats.h"
#include "oklog/api/status_api.h"

namespace oklog::node {

// REQUIRES: `s` has its store and its disks.
void add_site_status(const cluster::roster& known, const membership& members,
                     const new_formats& formats, api::node_status& s);

}  // namespace oklog::node
