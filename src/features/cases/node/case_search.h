// Answers a question about the segments of a case with the ordinary engine, as a node would that is
// alone and has nothing else. That engine knows of no erasures, which do not reach into cases. Loop
// thread only.
#pragma once

#include <string>

#include "node/query/query_services.h"

namespace oklog::node {

// `route`: "query", "histogram" and so on. Without `from`, the range begins at `first`.
env::awaitable<result<>> search_case_data(env::environment env, query_services& node,
                                          api::list_service* lists, pinned_data data, ulid first,
                                          std::string route, http::request r, http::responder& out);

}  // namespace oklog::node
