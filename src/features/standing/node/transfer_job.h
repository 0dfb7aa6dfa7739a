// Runs a managed output as configured by its document (features/standing/transfer_rule.h).
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "features/standing/node/position_search.h"
#include "features/standing/node/refused_directory.h"
#include "features/standing/node/standing_job.h"
#include "node/cluster/new_formats.h"
#include "oklog/api/list_api.h"
#include "oklog/env/env.h"

namespace oklog::node {

// Validates a document of kind "transfer". The `invalid` error is worded for the document's author.
result<> check_transfer(std::string_view document);
// Rejects settings that any node does not support, unless the output is paused (rule K30).
result<> check_nodes_send(std::string_view document, const new_formats& formats);

// Jobs read from the cluster through `own_api`, this node's URL. Permanently rejected records are
// saved in `refused`, in files named after the output. `refused`, `erasures` and `lists` must
// outlive the jobs. `lists` may be null.
job_factory transfer_maker(env::environment env, std::string own_api, refused_directory& refused,
                           const erasure_source& erasures, api::list_service* lists,
                           std::function<position_holders(const std::string& name)> holders);

}  // namespace oklog::node
