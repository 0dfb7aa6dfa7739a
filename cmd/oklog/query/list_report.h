// `oklog query -list FILE`: which entries occurred, how often, when and where.
#pragma once

#include <optional>
#include <string>
#include <variant>

#include "cmd/oklog/query/counts.h"

namespace oklog::cmd {

// Whether the flags ask for this report. With -lines, -c, -top and the like, the list only chooses
// the lines.
bool asks_sightings(const query_options& o);
// On error, prints it and returns the exit code.
std::optional<int> check_list_search(const flags& f, const query_options& o);

// Asks the node, which has the list, and prints the report. Returns the exit code.
env::awaitable<int> ask_for_sightings(query_session& s);

// Like print_counted(). `places` is the title of the last column.
std::variant<printed_counts, int> print_sightings(const query_options& o, const std::string& body,
                                                  const char* places);

}  // namespace oklog::cmd
