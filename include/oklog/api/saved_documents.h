// Validation and access control for saved searches and dashboards, which are the only documents
// that clients with the `read` permission may write. This code does no I/O.
//
//   search  {"title":"Errors","query":"?q=bank&window=1h"}      the web UI's query string
//   board   {"title":"Shop","panels":[{"title":"5xx","kind":"bars","query":"?..."} ...]}
//
// Titles and search terms can leak information about a topic, so the node adds two keys:
//
//   "topics"      The topics that a client needs to see the document, or "*" for all topics.
//   "all_topics"  True if the query searches all topics. Editing then requires all topics.
//
// A query that names no topics is assigned its author's topics. If that author can read all topics,
// everyone can see the document, but each client's results include only its own topics.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "oklog/access/principal.h"
#include "oklog/document/document.h"

namespace oklog::api {

inline constexpr std::size_t saved_title_characters_max = 200;
inline constexpr std::size_t saved_query_bytes_max = 8192;
inline constexpr std::size_t dashboard_panels_max = 24;

// Validates a saved search or dashboard, or fails with `invalid`. See also document/refusals.h.
result<> check_saved(std::string_view kind, std::string_view text);

// These return true if a client with `topics` may see, or change, the document in `text`.
bool may_see_saved(const access::topic_limit& topics, std::string_view text);
bool may_change_saved(const access::topic_limit& topics, std::string_view text);

// Sets "topics" and "all_topics" for an author with `topics`, then calls document::shelf::write().
// Fails like write(), or with a coded `invalid` error. The text must have passed check_saved().
result<document::edition> write_saved(document::document_set& all, const document::title& of,
                                      document::edition next, const ulid& fresh,
                                      const access::topic_limit& topics);

}  // namespace oklog::api
