// Keeps an ingester's agent sessions (node/ingest/session_updates.h) up to date with the list of
// nodes, the retention period of each topic, and the time windows of alerts.
#pragma once

#include "node/cluster/membership.h"
#include "oklog/env/env.h"

namespace oklog::node {

class document_keeper;
class session_updates;
class storer;

// Runs until the task is stopped. `store` is null if this node has no store, in which case another
// node is queried. All arguments must outlive the task.
env::awaitable<void> brief_sessions(env::environment env, membership& members,
                                    document_keeper& documents, storer* store,
                                    session_updates& sessions);

}  // namespace oklog::node
