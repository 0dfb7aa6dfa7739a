// Implements the parts of `oklog query -sort` that differ from an ordinary search.
#pragma once

#include <optional>

#include "cmd/oklog/query/options.h"
#include "oklog/base/json.h"
#include "oklog/query/sort/sort_request.h"

namespace oklog::cmd {

// Gives -n and -order their obvious meaning next to -sort.
void complete_sort(const flags& f, query_options& o);
// On error, prints it and returns the exit code.
std::optional<int> check_sort(const flags& f, const query_options& o);
result<sort_request> sort_request_in(const query_options& o);

// Reports the lines that were left out. `report` comes from sort_table::report().
void print_sort_notes(const json& report);

}  // namespace oklog::cmd
