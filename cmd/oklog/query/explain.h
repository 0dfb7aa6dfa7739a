// Prints the report of -explain to stderr: what a query cost, and how the engine executed it.
#pragma once

#include <string>
#include <string_view>

#include "cmd/oklog/query/request.h"

namespace oklog::cmd {

// Prints the details of a request for -v, in the format of the original OK Log's client.
void explain_head(const query_session& s, const http::client_request& asked,
                  const http::client_response& r, duration took);

// Prints the report for a summary in JSON. Without -v or -explain, this only prints the hint of
// id_hint(), which gets `first_records`. `withheld` is true if the token may not see the figures.
void explain_summary(const query_options& o, std::string_view summary, duration took,
                     bool withheld = false, std::string_view first_records = {});
// Prints the report for a response with lines, which must have been read to its end.
void explain_end(const query_session& s, const http::client_response& r, duration took,
                 std::string_view first_records = {});
// Prints the report for a response whose `body` is one JSON object, such as a table of counts.
void explain_result(const query_session& s, const http::client_response& r, std::string_view body,
                    duration took);
// Prints the report for the first of two queries (see asks_twice()).
void explain_first_pass(const query_options& o, std::string_view summary, duration took,
                        bool withheld = false);
// Prints the report for a search of text files.
void explain_texts(const query_options& o, std::size_t files, std::uint64_t bytes,
                   std::uint64_t matches, duration took);

// These return a response's summary in JSON, and whether the node has left the figures out of it.
std::string_view summary_of(const http::client_response& r);
bool figures_withheld(const http::client_response& r);

// Returns the first part of the report, which shows the numbers of blocks and bytes, and the time.
std::string explain_table(std::string_view summary, duration took);
// Returns the second part, which shows the plan and the work that each shortcut did.
std::string explain_plan(const query_options& o, const query_stats& stats, bool withheld);

}  // namespace oklog::cmd
