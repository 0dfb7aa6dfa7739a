// Handles the files that a starting node should have, but does not.
#pragma once

#include "node/ingest/ingester.h"
#include "node/store/storer.h"

namespace oklog::node {

// If `documents.json` is missing although the store has had documents, this creates an empty
// `documents.json.damaged`, so that the file is treated as damaged. Call it before the documents
// are opened. `is_alone` is true if the node knows of no other nodes.
env::awaitable<result<>> mark_missing_documents(env::environment env, storer& st, bool is_alone);

// Adds the queue files that were damaged or missing at startup to the loss log.
env::awaitable<void> report_queue_losses(env::environment env, ingester& in);

}  // namespace oklog::node
