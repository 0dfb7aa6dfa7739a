// Parses an entry of `inputs`, from a config or from the fleet.
#pragma once

#include <string>
#include <vector>

#include "input/config_values.h"
#include "oklog/input/config.h"
#include "oklog/input/journal.h"

namespace oklog::input {

// `where` names the entry in messages. On failure, the `invalid` error gives the line and key.
result<> read_entry(const yaml_node& node, const std::string& where, agent_config& to);

// Parses an entry such as {journal: this, unit: nginx} into one rule for each journal it names.
result<std::vector<journal_rule>> read_journal_rules(const yaml_node& node,
                                                     const std::string& where);

// Returns one input for each journal that the rules name.
std::vector<configured_input> configured_journals(std::vector<journal_rule> rules);

}  // namespace oklog::input
