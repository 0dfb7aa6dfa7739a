// Validates an erasure's query and decides whether it applies to lines that arrive later (rule E2).
// This code does no I/O.
#pragma once

#include <string>
#include <vector>

#include "oklog/erasure/erasure.h"
#include "oklog/query/query.h"

namespace oklog {

struct erasure_request {
  parameters question;  // The parameters that select lines, without the time range.
  query asked;          // The parsed query, including the time range and the audit topic.
  bool once = false;    // If true, late lines are not erased and the query is not kept (rule E13).
  // The log formats that the node has chosen for the preview, and has bound to `asked` (rule E21).
  std::vector<std::string> definitions;
  bool may_have_origins = false;  // True if the cluster adds origins to pushes (rule K75).
};

// Returns true if this query parameter selects lines by something other than their time.
bool chooses_lines(std::string_view parameter);

// Accepts the query parameters that select lines, plus once=1. A list must be inline
// (query/lists/inline_list.h). Without `from`, the request covers all stored lines. Fails with
// `errc::invalid` on any other parameter, an empty pattern, or a request with no condition.
result<erasure_request> parse_erasure_request(const parameters& params, wall_time now);

// Returns the query with its definitions of log formats and the version of its parsing rules.
parameters question_to_save(const erasure_request& request);

// Builds the query for [from, to], excluding the audit topic. It uses only the log formats whose
// definitions are in `question`. Fails with `errc::invalid`.
result<query> erasure_query(parameters question, const ulid& from, const ulid& to);

// Returns true if the query has a negation, which selects lines by something that they lack. It is
// impossible to predict which late lines such a query would match.
bool excludes(const query& q);

// If the query selects only whole topics, returns them without the audit topic (rule E18).
std::vector<std::string> whole_topics_of(const query& q);

// Returns the query of an erasure that used -once. That query is kept until files that normal
// queries skip, such as the trash, have been searched. Returns null for other erasures, after the
// query is deleted, or if the parsing rules have changed (rule E19). The file does not record
// -once, because it is implied if an erasure ignores late lines although its query has no negation.
std::shared_ptr<const query> once_question(const erasure& e);

// Returns the same query and range, with each NAME=VALUE condition turned into a text search. The
// result is empty if there is no such condition, or if the query has a negation.
parameters question_as_text(const erasure_request& request);

// Like question_as_text(), but searches only for each condition's value, without the field's name.
parameters question_as_values(const erasure_request& request);

// Returns the same query and range without log formats, which finds the values that their fields
// hide. The result is empty if the query uses no format, or if it has a negation.
parameters question_without_formats(const erasure_request& request);

// Returns the same query and range, widened to also match escaped or percent-encoded text. The
// result is empty if the search terms have no other spelling.
parameters question_in_any_spelling(const erasure_request& request);

// Formats the query for display as command-line flags, such as "-where user=1042".
std::string question_flags(const parameters& question);

}  // namespace oklog
