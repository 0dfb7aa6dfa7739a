// Prints the answer to `oklog query -calc`.
#pragma once

#include <string>
#include <variant>

#include "cmd/oklog/query/counts.h"
#include "cmd/oklog/query/options.h"
#include "oklog/base/json.h"

namespace oklog::cmd {

// `body` is what /store/calc answers. Returns an exit code if there is nothing more to do.
std::variant<printed_counts, int> print_calculated(const query_options& o, const std::string& body);

// For any count by fields: warns if lines counted only in part, or the node did not combine fields.
void explain_groups(const query_options& o, const ordered_json& counted);

}  // namespace oklog::cmd
