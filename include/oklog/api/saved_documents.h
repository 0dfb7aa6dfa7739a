// Saved searches and boards: the two kinds of documents that everybody who may read may also write.
// Pure.
//
//   search  {"title":"Errors","query":"?q=bank&window=1h"}      the query string of the page
//   board   {"title":"Shop","panels":[{"title":"5xx","kind":"bars","query":"?..."} ...]}
//
// Titles and search words can reveal something about a topic, so the node adds two members:
//
//   "topics"      what a reader must be allowed to read to see it: a list, or "*" for all topics
//   "all_topics"  true if it searches all topics; only readers of all topics may change it
//
// A query stands for the topics that it names. If it names none it stands for those of its author;
// if the author has all topics, everybody sees it, and gets only the lines of their own topics.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "oklog/access/principal.h"
#include "oklog/document/document.h"

namespace oklog::api {

inline constexpr std::size_t saved_title_characters_max = 200;
inline constexpr std::size_t saved_query_bytes_max = 8192;
inline constexpr std::size_t board_panels_max = 24;

// Validates a document of one of these kinds. Error: invalid; some have codes
// (document/refusals.h).
result<> check_saved(std::string_view kind, std::string_view text);

// Whether the holder of these topics may see the document with this text, or also change it.
bool may_see_saved(const access::topic_limit& topics, std::string_view text);
bool may_change_saved(const access::topic_limit& topics, std::string_view text);

// document::shelf::write() for an author who has these topics; it sets the two members above.
// Errors: those of write(), and invalid with a code. REQUIRES: the text has passed check_saved().
result<document::edition> write_saved(document::shelf& all, const document::title& of,
                                      document::edition next, const ulid& fresh,
                                      const access::topic_limit& topics);

}  // namespace oklog::api
