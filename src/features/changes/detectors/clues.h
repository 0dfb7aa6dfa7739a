// Classifies field names and lines by the words that they contain. These word lists are the only
// part of change detection that depends on English.
#pragma once

#include <string_view>

namespace oklog::changes {

bool names_version(std::string_view field);
bool names_place(std::string_view field);
bool names_client(std::string_view field);
bool names_status(std::string_view field);
// Returns true for fields that only categorize lines, such as level, message, file or method.
bool names_sort_of_line(std::string_view field);

// Returns true if the text describes a deliberate change to a system, such as a deployment.
bool tells_of_intervention(std::string_view text);
// Returns true if the text may describe a change, but in words that routine messages also use.
bool tells_of_change(std::string_view text);
// Deprecation notices mention options and upgrades, but do not report that anything changed.
bool tells_of_deprecation(std::string_view text);
bool tells_of_failure(std::string_view text);
// Returns true for a pattern from a dump of counters, such as "rejected_calls:<*>" or "# Errors".
bool is_statistic(std::string_view pattern);
// Returns true if the pattern has only numbers and punctuation, as the lines of a memory dump do.
bool is_wordless(std::string_view pattern);
bool tells_of_failed_call(std::string_view text);
// Returns true if the text describes a call that received an error response.
bool tells_of_bad_answer(std::string_view text);
// Like tells_of_bad_answer(), but only if the text clearly refers to another service's response.
bool quotes_response(std::string_view text);
// Returns true if the text names the service, as in "cart-7d9f:80", outside any path or package.
bool mentions_service(std::string_view text, std::string_view service);

}  // namespace oklog::changes
