// Explains that a query selects topics that the client may not read. The explanation depends only
// on the query and the client's permissions, so it does not reveal which topics exist.
#pragma once

#include <string>

#include "oklog/access/principal.h"
#include "oklog/query/query.h"

namespace oklog::api {

// Returns an empty string if there is nothing to explain. Call this before restrict_query(). The
// web UI recognizes the sentence in order to translate it (see ui/src/words/said_zh.ts).
std::string forbidden_topics_warning(const access::principal& who, const query& q);

}  // namespace oklog::api
