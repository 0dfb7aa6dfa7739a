// What `oklog agents` shows. Pure; all of it is safe on a terminal.
#pragma once

#include <string>
#include <vector>

#include "features/fleet/fleet_api.h"
#include "oklog/api/document_api.h"

namespace oklog::cmd {

// One line per agent, those with problems first.
std::string agents_table(const api::fleet_view& all);
// One agent: its details, its inputs, and its progress in each source.
std::string agent_page(const api::seen_agent& a);

// One line per input: whom it is for, how many run it, and who does not and why.
std::string inputs_table(const std::vector<api::named_edition>& inputs, const api::fleet_view& all);
// One input: its settings, and each agent that does not run it as it should.
std::string input_page(const api::named_edition& input, const api::fleet_view& all);

// Who changed what. `all` is newest first.
std::string history_page(const std::vector<document::edition>& all, wall_time now);

// What can be chosen by -tag and -host: "tags: db, web; hosts: db1, web1 and 7 more".
std::string choice_text(const api::fleet_view& all);

}  // namespace oklog::cmd
