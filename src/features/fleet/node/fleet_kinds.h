// Validation of the documents about inputs and agents. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "features/fleet/fleet_api.h"
#include "oklog/document/document.h"

namespace oklog::node {

// Whether an agent would accept it. Error: invalid, with line and member.
result<> check_input(std::string_view text);
result<> check_agent(std::string_view text);

// Keeps a broken version from reaching more agents. Error: invalid if `next` raises the share of
// `now` while agents report that `now` does not work; it names them.
result<> check_share(const std::string& name, const document::edition& now, std::string_view next,
                     const std::vector<api::seen_agent>& agents);

}  // namespace oklog::node
