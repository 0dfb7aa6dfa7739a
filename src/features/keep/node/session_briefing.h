// Keeps an ingester's sessions up to date (node/ingest/session_updates.h) with what the other parts
// of the node know: the members, the times for which topics are kept, and the spans of alerts.
#pragma once

#include "node/cluster/membership.h"
#include "oklog/env/env.h"

namespace oklog::node {

class document_keeper;
class session_updates;
class storer;

// Runs until its task is stopped. `store`: null if the node has none; another node's is asked then.
// All arguments outlive the task.
env::awaitable<void> brief_sessions(env::environment env, membership& members,
                                    const document_keeper& documents, storer* store,
                                    session_updates& sessions);

}  // namespace oklog::node
